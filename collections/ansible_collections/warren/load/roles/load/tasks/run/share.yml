---
- name: Send this generator's share of the calls
  warren.load._run: {stage: share}
