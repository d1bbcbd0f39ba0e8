---
- name: Watch the processes
  ansible.builtin.import_tasks: run/watch.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/host_variables.yml
