---
- name: Judge and report
  block:
    - name: Judge the run and write the results
      warren.load._run: {stage: conclude}
  rescue:
    - name: Record the error
      ansible.builtin.import_tasks: run/record_error.yml
