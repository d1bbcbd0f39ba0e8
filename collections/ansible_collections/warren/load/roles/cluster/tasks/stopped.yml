---
- name: Report what could not be stopped
  ansible.builtin.import_tasks: stop/report_failures.yml
