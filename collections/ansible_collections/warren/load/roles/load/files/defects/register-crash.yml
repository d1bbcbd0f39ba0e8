---
description: registers nodes without resources
settings: {workers: 1, probe_services: 0}
steps:
  - phase: bare_nodes
