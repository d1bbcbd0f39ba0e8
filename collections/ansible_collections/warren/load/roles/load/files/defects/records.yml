---
description: deletes services with containers in every state, and watches their records
settings: {workers: 1, probe_services: 0}
steps:
  - phase: provoke
