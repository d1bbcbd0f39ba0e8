---
description: restarts the manager on its log, and then on a snapshot
settings: {workers: 1, services: 3, replicas: 2, probe_services: 0, probe_rate: 10, fault_target: leader, fault: restart, fault_after: 2, fault_seconds: 1}
steps:
  - phase: create
  - phase: await
  - {id: on_log, phase: faults}
  # Warren takes a snapshot once its log has 8192 new entries, and checks that every 2 to 4 minutes.
  - {phase: latency, with: {latency_methods: UpdateService, latency_calls: 9000, latency_concurrency: 2, latency_seconds: 300}}
  - {phase: hold, with: {hold: 240}}
  - {id: on_snapshot, phase: faults}
