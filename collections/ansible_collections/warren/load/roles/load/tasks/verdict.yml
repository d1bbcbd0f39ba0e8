---
- name: Report the verdict
  ansible.builtin.import_tasks: run/verdict.yml
