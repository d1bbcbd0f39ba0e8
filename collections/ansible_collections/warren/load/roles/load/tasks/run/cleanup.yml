---
- name: Clean up after the load
  block:
    - name: Remove what this run created
      warren.load._run: {stage: end_steps}
  rescue:
    - name: Record the error
      ansible.builtin.import_tasks: run/record_error.yml
