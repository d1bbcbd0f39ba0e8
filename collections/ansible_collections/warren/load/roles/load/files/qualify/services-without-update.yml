---
name: qualify-services
description: Resizes and deletes some of the services, and then ends a few containers.
steps:
  - phase: create
  - phase: await
  - {id: up, phase: scale}
  - {id: down, phase: scale, with: {scale_to: initial}, _await_stops: false}
  - phase: delete
  - phase: kill_containers
  # This step runs only on the sandbox's real workers.
  - {phase: unstartable, beside: kill_containers}
