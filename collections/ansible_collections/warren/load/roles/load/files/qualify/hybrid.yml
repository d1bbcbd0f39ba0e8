---
name: qualify-hybrid
description: Has one hybrid node start, stop and report a few containers.
steps:
  - phase: create
  # Warren keeps replacing containers that a worker reports as failed, so a long wait could fill the machine.
  - {phase: await, with: {await_deadline: 120}}
  - {id: down, phase: scale, with: {scale_to: 2, await_deadline: 120}, _await_stops: false}
  - {phase: kill_containers, with: {await_deadline: 120}}
