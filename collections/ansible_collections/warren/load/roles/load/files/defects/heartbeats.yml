---
description: counts Raft commits while no container changes
judge_as: load
settings: {services: 10, replicas: 10, heartbeats: full, probe_services: 0, churn: 0, profile: false}
steps:
  - phase: create
  - phase: await
  - {phase: hold, with: {hold: 22}}
