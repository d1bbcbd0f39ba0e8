---
- name: Load-test with 200 services of 3 containers
  ansible.builtin.import_playbook: warren.load.load_medium
