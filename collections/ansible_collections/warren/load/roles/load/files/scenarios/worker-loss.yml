---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Injects a fault on a worker while services are created, then looks for lost writes.
judge_as: worker-loss
settings: {fault_target: worker}
steps:
  - phase: create
  - {phase: probe, beside: create}
  - {phase: faults, beside: create}
  - {phase: recovery, beside: create}
  - phase: audit_writes
