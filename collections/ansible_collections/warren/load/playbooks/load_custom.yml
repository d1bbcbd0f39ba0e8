---
# Runs a load test of a size that you choose, for example: -e services=500 -e replicas=5
- name: Load-test with any number of services and containers
  ansible.builtin.import_playbook: load.yml
  vars: {warren_load_scale: custom}
