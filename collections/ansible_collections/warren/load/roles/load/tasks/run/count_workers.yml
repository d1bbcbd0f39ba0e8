---
- name: Check that enough workers are ready
  warren.load._run: {stage: count_workers}
