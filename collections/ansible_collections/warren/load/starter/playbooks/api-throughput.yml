---
- name: Measure the throughput of the API
  ansible.builtin.import_playbook: warren.load.api_throughput
