---
name: qualify-features
description: Tries each feature of one hybrid node.
steps:
  - phase: features
