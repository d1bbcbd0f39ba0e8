---
name: qualify-worker
description: Has the build's own worker start, stop and report a few containers.
# The part `load` times the scheduler.
settings: {probe_services: 0}
steps:
  - phase: create
  # Warren keeps replacing containers that a worker reports as failed, so a long wait could fill the machine.
  - {phase: await, with: {await_deadline: 120}}
  - {id: down, phase: scale, with: {scale_to: 2, await_deadline: 120}, _await_stops: false}
  - {phase: kill_containers, with: {await_deadline: 120}}
  - {phase: unstartable, beside: kill_containers}
