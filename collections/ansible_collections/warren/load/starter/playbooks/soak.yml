---
- name: Hold a load, and check that memory does not grow
  ansible.builtin.import_playbook: warren.load.soak
