---
- name: Run a scenario file
  ansible.builtin.import_playbook: warren.load.scenario
