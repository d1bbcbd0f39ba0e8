---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Updates the image of all services, and measures how many replicas stay available.
steps:
  - phase: create
  - phase: await
  - phase: rolling_update
