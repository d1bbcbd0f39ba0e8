---
- name: Run the steps of this host
  ansible.builtin.import_tasks: phases.yml
