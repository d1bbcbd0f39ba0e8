---
- name: Load-test with any number of services and containers
  ansible.builtin.import_playbook: warren.load.load_custom
