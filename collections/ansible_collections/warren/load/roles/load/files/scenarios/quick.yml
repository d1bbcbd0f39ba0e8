---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: A short, dense load test for runs that are repeated and compared.
# Latency is measured for 15 s, which is a whole number of Warren's scheduler, heartbeat and metrics periods.
settings: {latency_seconds: 15, latency_rate: 200, probe_services: 0, settle: 1, profile_seconds: 45}
steps:
  - phase: create
  - phase: await
  - phase: latency
  - phase: settle
