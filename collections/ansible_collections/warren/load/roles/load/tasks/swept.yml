---
- name: Remove the containers of earlier runs from this host
  ansible.builtin.import_tasks: cleanup/remove_containers.yml
