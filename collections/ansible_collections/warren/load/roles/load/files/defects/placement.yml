---
description: creates small services on ten workers
# Every service has fewer replicas than there are workers, so spreading each one by itself is not enough.
settings: {workers: 10, services: 120, services_file: kinds/placement.yml, probe_services: 0}
steps:
  - phase: create
  - phase: await
objectives:
  # Reproducers share the machine. The part `load` times these reads.
  - {id: reads-during-delete-p50, disabled: true}
  - {id: reads-during-delete-p99, disabled: true}
