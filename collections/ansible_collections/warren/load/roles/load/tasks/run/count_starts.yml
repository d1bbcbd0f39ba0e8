---
- name: Count the first manager's starts
  warren.load._run: {stage: count_starts}
