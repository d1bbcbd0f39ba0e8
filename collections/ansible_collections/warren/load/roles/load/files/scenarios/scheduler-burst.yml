---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Creates all services at once and measures the scheduler.
judge_as: scheduler-burst
settings: {scale: custom, services: 100, replicas: 5, create_concurrency: 100}
steps:
  - phase: create
  - phase: await
