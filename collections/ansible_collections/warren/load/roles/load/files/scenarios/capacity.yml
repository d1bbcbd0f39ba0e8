---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Grows one dimension of the load until an objective fails, then narrows the limit.
# Latency is measured for 20 s at each load size, which covers four ticks of Warren's scheduler and four heartbeats.
settings: {latency_seconds: 20, latency_rate: 50}
steps:
  - phase: capacity
