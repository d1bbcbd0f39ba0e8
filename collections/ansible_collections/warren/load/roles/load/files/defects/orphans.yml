---
description: deletes services, and watches their processes and the orders to several nodes
settings: {managers: 1, workers: 1, worker_kind: real, services: 1, replicas: 1, probe_services: 0}
steps:
  - phase: worker_trial
  - phase: provoke
