---
description: measures small lookups beside large records
settings: {workers: 1, probe_services: 0}
steps:
  - phase: provoke
