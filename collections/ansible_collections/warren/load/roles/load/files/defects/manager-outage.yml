---
description: cuts the only manager off, pauses it, and then kills a worker
settings: {workers: 3, services: 3, replicas: 2, probe_services: 0, probe_rate: 10, fault_target: leader, fault_after: 2}
steps:
  - phase: create
  - phase: await
  - {id: cut, phase: faults, with: {fault: cut}}
  # After so long a cut, TCP's back-off would keep the workers away from a sound manager.
  - {id: pause, phase: faults, with: {fault: pause, fault_seconds: 65}}
  # A longer timeout would hide the defect, so this shows that the outages were long enough.
  - {id: loss, phase: faults, with: {fault_target: worker, fault: kill}}
objectives:
  # After the pause, the manager must first work off the connections that the polls have opened meanwhile.
  - {id: write-outage, disabled: true}
  # With the defect, workers go down once the pause is over. The reproducer's own rule times the loss of the dead one.
  - {id: worker-detection, disabled: true}
