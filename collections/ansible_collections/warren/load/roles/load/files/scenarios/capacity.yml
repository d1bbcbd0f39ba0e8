---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Grows one dimension of the load until an objective fails, then narrows the limit.
# 20 s at each size hold four ticks of Warren's scheduler and four heartbeats.
settings: {latency_seconds: 20, latency_rate: 50}
steps:
  - phase: capacity
