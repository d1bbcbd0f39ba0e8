---
- name: Measure the cluster under load
  ansible.builtin.import_tasks: measure.yml

- name: Collect resource usage and profiles
  ansible.builtin.import_tasks: run/collect.yml

- name: Judge and report
  ansible.builtin.import_tasks: run/conclude.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
