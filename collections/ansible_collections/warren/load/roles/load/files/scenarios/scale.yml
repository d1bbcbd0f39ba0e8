---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Doubles the replicas of all services, restores them, and times how long they take to converge.
steps:
  - phase: create
  - phase: await
  - {id: up, phase: scale}
  - {id: down, phase: scale, with: {scale_to: initial}}
