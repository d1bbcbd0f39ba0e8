---
- name: Check whether the fault can be injected
  warren.load._run: {stage: ask_about_fault}
  ignore_unreachable: true
  when: load_cluster.fault | length > 0
