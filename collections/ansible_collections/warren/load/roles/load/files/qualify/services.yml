---
name: qualify-services
description: Resizes, deletes and updates some of the services, resizes them again, and then ends a few containers.
steps:
  - phase: create
  - phase: await
  - {id: up, phase: scale}
  - {id: down, phase: scale, with: {scale_to: initial}, _await_stops: false}
  - phase: delete
  - phase: rolling_update
  - {id: up_again, phase: scale}
  - phase: kill_containers
  # This step runs only on the sandbox's real workers.
  - {phase: unstartable, beside: kill_containers}
