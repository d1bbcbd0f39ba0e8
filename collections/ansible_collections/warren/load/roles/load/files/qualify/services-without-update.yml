---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-services
description: Resizes the services, and then kills a few of their containers.
steps:
  - phase: create
  - phase: await
  - {id: up, phase: scale}
  - {id: down, phase: scale, with: {scale_to: initial}}
  - phase: kill_containers
