---
- name: Load-test with 50 services of 3 containers
  ansible.builtin.import_playbook: warren.load.load_small
