---
description: reports on records while Warren deletes them
settings: {workers: 1, probe_services: 0}
steps:
  - phase: provoke
