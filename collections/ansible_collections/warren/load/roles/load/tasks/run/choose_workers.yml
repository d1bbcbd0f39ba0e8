---
- name: Find the workers that need a start
  warren.load._run: {stage: choose_workers}
