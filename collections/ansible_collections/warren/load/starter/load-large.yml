---
- name: Load-test with 1000 services of 3 containers
  ansible.builtin.import_playbook: warren.load.load_large
