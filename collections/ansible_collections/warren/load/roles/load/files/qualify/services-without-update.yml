---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-services
description: Resizes and deletes some of the services, and then ends a few containers.
steps:
  - phase: create
  - phase: await
  - {id: up, phase: scale}
  - {id: down, phase: scale, with: {scale_to: initial}}
  - phase: delete
  - phase: kill_containers
