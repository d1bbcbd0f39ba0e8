---
- name: Run the steps of this host
  ansible.builtin.import_tasks: run/lane.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
