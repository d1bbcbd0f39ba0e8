---
- name: Provoke the defect on the worker's host
  warren.load._run: {stage: run_step_module}
  delegate_to: "{{ groups['workers'][0] }}"
