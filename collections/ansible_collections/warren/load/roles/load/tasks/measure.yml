---
- name: Prepare the load
  ansible.builtin.import_tasks: prepare.yml

- name: Run the scenario
  ansible.builtin.import_tasks: run/lane.yml

- name: Clean up after the load
  ansible.builtin.import_tasks: run/cleanup.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
