---
- name: Gather facts about the host
  warren.load._run: {stage: inspect}
  ignore_unreachable: true
