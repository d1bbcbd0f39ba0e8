---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Finds the highest rate that the API reaches.
judge_as: api-throughput
steps:
  - phase: create
  - phase: await
  - phase: throughput
