---
- name: Start the cluster
  ansible.builtin.import_playbook: warren.load.cluster_up
