---
- name: Remove what earlier runs left
  ansible.builtin.import_playbook: warren.load.cleanup
