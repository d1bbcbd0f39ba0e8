---
description: sends two writes to a service at once, in every pairing of RPCs
# The races are part of the read-back that ends every run.
settings: {services: 1, replicas: 1, workers: 1, worker_kind: hollow, probe_services: 0}
steps:
  - phase: create
  - phase: await
