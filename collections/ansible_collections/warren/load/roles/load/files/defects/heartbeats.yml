---
description: counts Raft commits while containers in every state do not change
settings: {workers: 1, probe_services: 0}
steps:
  - phase: provoke
