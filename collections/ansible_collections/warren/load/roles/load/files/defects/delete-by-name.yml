---
description: creates and deletes records on the command line
settings: {managers: 1, workers: 0, worker_kind: real, services: 1, replicas: 1, probe_services: 0}
steps:
  - phase: features
