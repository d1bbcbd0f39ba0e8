---
- name: Prepare the generator
  ansible.builtin.import_tasks: run/generator.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/host_variables.yml
