---
- name: Remove the files of earlier runs
  ansible.builtin.import_tasks: cleanup/remove_shares.yml
