---
- name: Check that no run is in progress
  ansible.builtin.import_tasks: cleanup/check_no_run.yml
