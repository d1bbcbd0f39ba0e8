---
- name: Remove hosts
  ansible.builtin.import_playbook: warren.load.hosts_down
