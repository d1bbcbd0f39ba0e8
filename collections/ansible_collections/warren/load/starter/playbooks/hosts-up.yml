---
- name: Create hosts
  ansible.builtin.import_playbook: warren.load.hosts_up
