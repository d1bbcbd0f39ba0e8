---
- name: Find the capacity of the cluster
  ansible.builtin.import_playbook: warren.load.capacity
