---
# Runs on every host.
- name: Stop the samplers and profilers of earlier runs
  warren.load._run: {stage: stop_watching}
  ignore_unreachable: true
