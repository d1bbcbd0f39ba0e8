---
- name: Find what is wrong with the cluster
  ansible.builtin.import_playbook: warren.load.diagnose
