---
# Compares two Warren binaries: -e base_binary=PATH -e new_binary=PATH.
# The optional variables are runs, threshold, playbook, profile and resume. See docs/compare.md.
- name: Compare two Warren programs
  ansible.builtin.import_playbook: _series.yml
  vars: {load_series: ab}
