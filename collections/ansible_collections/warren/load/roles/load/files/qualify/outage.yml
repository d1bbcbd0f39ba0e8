---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-outage
description: Cuts the only manager off for longer than a node's timeout.
steps:
  - phase: create
  - phase: await
  - {phase: faults, with: {fault_target: leader, fault_after: 2}}
  - phase: audit_writes
