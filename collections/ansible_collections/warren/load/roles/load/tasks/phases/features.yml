---
- name: Try the features on the node's host
  warren.load._run: {stage: run_step_module}
  delegate_to: "{{ groups['managers'][0] }}"
