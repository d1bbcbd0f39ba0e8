---
# Says whether a build is sound: a load test and a few faults, each on a new cluster. See docs/qualify.md.
- name: Qualify a build
  ansible.builtin.import_playbook: _series.yml
  vars: {load_series: qualify}
