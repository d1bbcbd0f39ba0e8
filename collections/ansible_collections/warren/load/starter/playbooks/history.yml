---
- name: Show the runs over time
  ansible.builtin.import_playbook: warren.load.history
