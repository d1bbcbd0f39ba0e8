---
- name: Watch the worker's attempts to connect
  warren.load._run: {stage: watch_reconnects}
