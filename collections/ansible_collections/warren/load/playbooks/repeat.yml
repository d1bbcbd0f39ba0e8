---
# Repeats a load test, for example five times: -e runs=5. The optional variables are playbook and resume. See docs/compare.md.
- name: Repeat a load test
  ansible.builtin.import_playbook: _series.yml
  vars: {load_series: repeat}
