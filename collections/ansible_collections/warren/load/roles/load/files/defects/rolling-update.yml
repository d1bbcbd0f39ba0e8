---
description: updates services whose replacements do not start
settings: {workers: 1, probe_services: 0}
steps:
  - phase: provoke
