---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Holds a load, then measures the latency of a cluster that has carried it for a long time.
settings: {profile: true}
steps:
  - phase: create
  - phase: await
  - phase: hold
  - phase: latency
