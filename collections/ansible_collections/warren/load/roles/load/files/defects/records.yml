---
description: deletes services of several kinds, and watches their records
settings: {workers: 2, services: 8, services_file: kinds/records.yml, probe_services: 0}
steps:
  - phase: create
  - phase: await
  # The deletes then meet records that are running, stopping and failed.
  - {phase: scale, with: {scale_to: 2}, _await_stops: false}
