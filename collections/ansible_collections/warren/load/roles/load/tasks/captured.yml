---
- name: Report the profiles of all hosts
  ansible.builtin.import_tasks: profiles/report.yml
