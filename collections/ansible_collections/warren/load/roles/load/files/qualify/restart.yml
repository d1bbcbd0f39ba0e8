---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-restart
description: Kills a manager after it has taken a snapshot, and starts it on its data.
steps:
  - phase: create
  - phase: await
  # Warren takes a snapshot once its log has 8192 new entries, and checks that every 2 to 4 minutes.
  - {phase: latency, with: {latency_methods: UpdateService, latency_calls: 9000, latency_concurrency: 4, latency_seconds: 300, probe_services: 0}}
  - {phase: hold, with: {hold: 240}}
  - {phase: faults, with: {fault: restart, fault_after: 2}}
  - phase: audit_writes
