---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: The load test of Warren's guide.
steps:
  - phase: create
  - phase: await
  - phase: latency
