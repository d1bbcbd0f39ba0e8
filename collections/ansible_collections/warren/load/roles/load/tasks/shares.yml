---
- name: Send this generator's share of the calls
  ansible.builtin.import_tasks: run/share.yml
