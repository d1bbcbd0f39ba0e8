---
description: deletes a few services, and watches their records
settings: {workers: 2, services: 4, replicas: 3, probe_services: 0}
steps:
  - phase: create
  - phase: await
