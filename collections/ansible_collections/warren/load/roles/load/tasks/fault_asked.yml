---
- name: Check whether the fault can be injected
  ansible.builtin.import_tasks: run/ask_about_fault.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/host_variables.yml
