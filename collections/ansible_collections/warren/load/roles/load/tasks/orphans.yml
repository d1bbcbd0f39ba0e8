---
- name: Report or remove orphaned containers
  ansible.builtin.import_tasks: cleanup/remove_orphans.yml
