---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
name: qualify-power-cut
description: Cuts the power of the only manager while it acknowledges creates, and again with deletes among them.
steps:
  - phase: create
  - phase: await
  - {id: creates, phase: faults, with: {fault_target: leader, fault: power_loss, fault_after: 2}}
  - {id: deletes, phase: faults, with: {fault_target: leader, fault: power_loss, fault_after: 2}}
