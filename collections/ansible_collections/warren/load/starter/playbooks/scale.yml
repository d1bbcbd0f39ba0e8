---
- name: Scale the services up and down
  ansible.builtin.import_playbook: warren.load.scale
