---
# Finds the largest load that the cluster sustains: -e dimension=services, replicas, nodes or rate.
# For nodes with 10 containers each, add -e services_file=examples/global-services.yml -e services=10.
# The optional variables are budget and predict. See docs/capacity.md.
- name: Find the capacity of the cluster
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: capacity}
