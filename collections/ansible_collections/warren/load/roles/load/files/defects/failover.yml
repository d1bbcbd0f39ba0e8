---
description: stalls the leader of 3 managers, and then kills the next
settings: {managers: 3, workers: 2, worker_kind: real, services: 2, replicas: 2, probe_services: 0, probe_rate: 10, fault_target: leader, fault_after: 2}
steps:
  - phase: create
  - phase: await
  # The stalled leader comes back as a follower, and the killed one does not answer at all.
  - {id: stall, phase: faults, with: {fault: pause, fault_seconds: 5}}
  - {id: kill, phase: faults, with: {fault: kill}}
  # The workers must also get their containers from the new leader.
  - {phase: scale, with: {scale_to: 3, await_deadline: 60}}
