---
- name: Show what runs
  ansible.builtin.import_playbook: warren.load.cluster_status
