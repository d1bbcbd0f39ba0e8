---
- name: Collect resource usage and profiles
  ansible.builtin.import_tasks: run/collect.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/host_variables.yml
