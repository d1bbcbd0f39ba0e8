---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Injects a fault on the leader while services are created, then looks for lost writes.
judge_as: leader-loss
settings: {fault_target: leader}
steps:
  - phase: create
  - {phase: probe, beside: create}
  - {phase: faults, beside: create}
  - {phase: recovery, beside: create}
  - phase: audit_writes
