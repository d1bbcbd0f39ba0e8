---
- name: Remove what earlier runs left in the cluster
  ansible.builtin.import_tasks: cleanup/remove_services.yml
