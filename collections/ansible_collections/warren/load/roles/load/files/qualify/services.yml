---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-services
description: Resizes, deletes and updates some of the services, and then ends a few containers.
steps:
  - phase: create
  - phase: await
  - {id: up, phase: scale}
  - {id: down, phase: scale, with: {scale_to: initial}}
  - phase: delete
  - phase: rolling_update
  - phase: kill_containers
