---
description: removes a node that has containers
settings: {workers: 1, probe_services: 0}
steps:
  - phase: provoke
