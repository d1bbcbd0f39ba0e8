---
- name: Add the hosts that work beside the generator
  ansible.builtin.import_tasks: run/add_hosts.yml
