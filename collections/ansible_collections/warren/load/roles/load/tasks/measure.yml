---
# Measure and clean up.
- name: Prepare the load
  ansible.builtin.import_tasks: prepare.yml

- name: Run the scenario
  ansible.builtin.import_tasks: phases.yml

- name: Collect the errors of the steps
  ansible.builtin.import_tasks: audited.yml

- name: Clean up after the load
  ansible.builtin.import_tasks: cleaned.yml
