---
- name: Test a rolling update
  ansible.builtin.import_playbook: warren.load.rolling_update
