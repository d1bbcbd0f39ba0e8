---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-leader-loss
description: Kills the leader.
steps:
  - phase: create
  - phase: await
  - {phase: faults, with: {fault_target: leader, fault: kill, fault_after: 2}}
  - phase: audit_writes
