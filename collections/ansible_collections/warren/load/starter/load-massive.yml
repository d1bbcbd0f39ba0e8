---
- name: Load-test with 1000 services of 10 containers
  ansible.builtin.import_playbook: warren.load.load_massive
