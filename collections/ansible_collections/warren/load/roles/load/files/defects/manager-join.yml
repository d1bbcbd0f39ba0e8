---
description: lets two managers join the first
settings: {managers: 3, workers: 1, services: 2, replicas: 1, probe_services: 0}
steps:
  - phase: create
  - phase: await
