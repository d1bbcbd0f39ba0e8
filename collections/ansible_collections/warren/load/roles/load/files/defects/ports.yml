---
description: sends requests to published ports
settings: {managers: 1, workers: 0, worker_kind: real, services: 1, replicas: 1, probe_services: 0}
steps:
  - phase: features
