---
description: The built-in load test, for two runs that time their calls together.
steps:
  - phase: create
  - phase: await
  - {id: barrier, tasks: tasks/barrier.yml}
  - phase: latency
