---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-worker-loss
description: Kills the worker with the most containers.
steps:
  - phase: create
  - phase: await
  - {phase: faults, with: {fault_target: worker, fault: kill, fault_after: 2}}
  - phase: audit_writes
