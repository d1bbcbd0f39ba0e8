---
- name: Compare two Warren programs
  ansible.builtin.import_playbook: warren.load.ab
