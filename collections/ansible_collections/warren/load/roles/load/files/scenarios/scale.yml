---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Scales all services up and back down, and times how long they take to converge.
steps:
  - phase: create
  - phase: await
  - {id: up, phase: scale}
  - {id: down, phase: scale, with: {scale_to: initial}}
