---
# -e runs=5; also playbook and resume. See docs/compare.md.
- name: Repeat a load test
  ansible.builtin.import_playbook: _series.yml
  vars: {load_series: repeat}
