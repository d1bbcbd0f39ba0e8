---
- name: Run the step
  ansible.builtin.import_tasks: step.yml

- name: Wait for the steps beside this one
  warren.load._run: {stage: join_step}
