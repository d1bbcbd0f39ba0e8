---
- name: Begin the run
  ansible.builtin.import_tasks: run/begin.yml
