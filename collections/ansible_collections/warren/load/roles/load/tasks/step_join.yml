---
- name: End the step
  warren.load._step:
    state: ended
    step: "{{ load_step }}"
  # If the generator cannot be reached, the steps on it have said so.
  failed_when: false

- name: Collect the errors of the steps beside this one
  ansible.builtin.set_fact:
    load_trouble: "{{ lookup('warren.load._run', 'lanes').trouble }}"
  when: load_step.beside == ''
