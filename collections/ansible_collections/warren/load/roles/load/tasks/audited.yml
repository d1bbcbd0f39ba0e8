---
- name: Check that every step has finished
  warren.load._run: {stage: find_lost_step}

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
