---
- name: Reset the measurements of the step
  ansible.builtin.set_fact:
    load_step_measurements: {}

- name: Run the task file of the step
  ansible.builtin.include_tasks:
    file: "{{ load_step.tasks }}"
    apply:
      timeout: "{{ load_step.timeout | int if load_step.phase == 'tasks' else 0 }}"
      when: not load_was_dropped

- name: Check that every task reached its host
  ansible.builtin.fail:
    msg: A task of {{ load_step.tasks }} could not reach a host, see above.
  when: load_was_dropped

- name: Record the measurements of the step
  warren.load._step:
    state: recorded
    step: "{{ load_step }}"
    measurements: "{{ load_step_measurements }}"
  register: load_step_result
