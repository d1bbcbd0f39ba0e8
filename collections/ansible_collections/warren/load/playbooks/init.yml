---
# Writes ansible.cfg, inventories, playbooks and an example into the current directory. Overwrites nothing.
- name: Set up a project in the current directory
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tasks:
    - name: Write the missing files
      warren.load._call:
        call: _init
