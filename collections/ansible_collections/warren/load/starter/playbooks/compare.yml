---
- name: Compare two runs
  ansible.builtin.import_playbook: warren.load.compare
