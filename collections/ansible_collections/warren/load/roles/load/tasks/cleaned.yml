---
- name: Clean up after the load
  block:
    - name: Remove what this run created
      warren.load._run: {stage: clean_up}
  rescue:
    - name: Record the error
      ansible.builtin.import_tasks: run/record_error.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
