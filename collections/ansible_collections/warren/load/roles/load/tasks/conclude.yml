---
- name: Judge and report
  ansible.builtin.import_tasks: run/conclude.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
