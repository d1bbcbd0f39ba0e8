---
- name: Print a profile
  ansible.builtin.import_playbook: warren.load.profile_view
