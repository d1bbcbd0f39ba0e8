---
# ansible-playbook playbooks/scenario.yml -e scenario_file=examples/two-workers.yml
description: Does a steady load survive the loss and the return of two workers, one after the other?
steps:
  - phase: create
  - phase: await
  - {phase: hold, with: {hold: 200}}
  - {phase: latency, beside: hold, with: {latency_seconds: 190}}
  # Each fault hits the worker with the most containers. The second waits until the cluster has recovered from the first.
  - {id: first, phase: faults, beside: hold, with: {fault_target: worker, fault: pause, fault_seconds: 60}}
  - {id: second, phase: faults, beside: hold, with: {fault_target: worker, fault: pause, fault_seconds: 60}}
