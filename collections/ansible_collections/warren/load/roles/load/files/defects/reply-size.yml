---
description: gives a worker a list of containers of 12 MB
settings: {managers: 1, workers: 1, worker_kind: real, services: 1, replicas: 1, probe_services: 0}
steps:
  - phase: worker_trial
