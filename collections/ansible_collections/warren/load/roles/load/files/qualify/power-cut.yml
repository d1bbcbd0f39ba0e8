---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-power-cut
description: Cuts the power of the only manager while it acknowledges writes.
steps:
  - phase: create
  - phase: await
  - {phase: faults, with: {fault_target: leader, fault: power_loss, fault_after: 2}}
