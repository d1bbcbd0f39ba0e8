---
- name: Show what a profile says
  ansible.builtin.import_playbook: warren.load.profile_view
