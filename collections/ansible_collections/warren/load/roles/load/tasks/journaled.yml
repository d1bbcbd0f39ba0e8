---
- name: List the containers of earlier runs
  ansible.builtin.import_tasks: cleanup/read_journals.yml
