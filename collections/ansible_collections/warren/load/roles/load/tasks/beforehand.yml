---
- name: Check the conditions for the run
  ansible.builtin.import_tasks: run/check.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
