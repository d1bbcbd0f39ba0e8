---
- name: Check whether nodes must be restored
  warren.load._run: {stage: decide_on_restore}

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
