---
# -e dimension=services, replicas, nodes or rate; also budget and predict. See docs/capacity.md.
- name: Find the capacity of the cluster
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: capacity}
