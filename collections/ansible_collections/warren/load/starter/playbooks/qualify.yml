---
- name: Qualify a build
  ansible.builtin.import_playbook: warren.load.qualify
