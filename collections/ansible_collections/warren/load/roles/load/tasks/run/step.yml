---
# Runs the scenario step in the variable load_step. After a failure, the later steps are skipped.
- name: Run the step
  block:
    - name: Start the step
      ansible.builtin.import_tasks: run/start_step.yml
  rescue:
    - name: Record the error
      ansible.builtin.import_tasks: run/record_error.yml

- name: Wait for the steps beside this one
  warren.load._run: {stage: join_step}
  when: load_step.beside != '' or load_step.companions | length > 0
