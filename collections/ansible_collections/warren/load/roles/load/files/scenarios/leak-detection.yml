---
# yaml-language-server: $schema=../../../../docs/scenario.schema.json
description: Creates and deletes the same load several times, and measures what each round leaves behind.
settings: {profile: true, memory_profile_rate: 4096}
steps:
  - phase: footprint
  - repeat: rounds
    steps:
      - phase: create
      - phase: await
      - phase: settle
      - phase: footprint
