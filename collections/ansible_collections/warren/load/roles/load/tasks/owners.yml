---
- name: Look for the owners of unknown containers
  ansible.builtin.import_tasks: cleanup/find_owners.yml
