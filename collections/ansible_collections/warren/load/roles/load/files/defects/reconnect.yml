---
description: kills the only manager, and times a worker's attempts to reconnect
settings: {workers: 1, worker_kind: real, services: 1, replicas: 1, probe_services: 0, probe_rate: 10}
steps:
  - phase: create
  - phase: await
  - {phase: faults, with: {fault_target: leader, fault: kill, fault_anyway: true, fault_after: 1}}
  - phase: reconnects
objectives:
  - {id: writes-recovered, disabled: true}
  - {id: write-outage, disabled: true}
  - {id: failover-election, disabled: true}
