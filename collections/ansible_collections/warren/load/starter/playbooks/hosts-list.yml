---
- name: List hosts
  ansible.builtin.import_playbook: warren.load.hosts_list
