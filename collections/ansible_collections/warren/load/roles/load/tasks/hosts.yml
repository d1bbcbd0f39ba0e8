---
- name: Gather facts about the host
  ansible.builtin.import_tasks: run/inspect.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/host_variables.yml
