---
- name: Inspect this host
  ansible.builtin.import_tasks: hosts/inspect.yml
