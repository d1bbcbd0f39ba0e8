---
- name: Repeat a load test
  ansible.builtin.import_playbook: warren.load.repeat
