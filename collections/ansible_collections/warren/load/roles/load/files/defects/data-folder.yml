---
description: starts containers on an embedded containerd with a relative data folder
settings: {managers: 1, workers: 1, worker_kind: real, services: 1, replicas: 1, probe_services: 0}
steps:
  - phase: worker_trial
