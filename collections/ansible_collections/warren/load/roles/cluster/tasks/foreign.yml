---
- name: List the nodes that somebody else started
  ansible.builtin.import_tasks: stop/list_foreign_nodes.yml
