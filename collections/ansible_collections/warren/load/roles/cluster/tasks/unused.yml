---
- name: Ask before stopping a cluster that is under test
  ansible.builtin.import_tasks: stop/confirm_if_in_use.yml
