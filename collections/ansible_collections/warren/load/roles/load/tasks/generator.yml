---
- name: Prepare the generator
  ansible.builtin.import_tasks: run/generator.yml
