---
- name: Revert this host's faults
  ansible.builtin.import_tasks: cleanup/undo_faults.yml
