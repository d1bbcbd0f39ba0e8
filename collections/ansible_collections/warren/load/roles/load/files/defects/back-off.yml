---
description: lets containers exit again and again
settings: {workers: 1, probe_services: 0}
steps:
  - phase: provoke
