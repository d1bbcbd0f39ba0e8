---
- name: Print the report of a run again
  ansible.builtin.import_playbook: warren.load.report
