---
# Runs this host's steps of the scenario.
# The generator runs the main sequence of steps, and each step that runs in parallel runs on an alias of the generator (a companion).
- name: Run the steps of the scenario
  ansible.builtin.include_tasks: "{{ 'parallel_step.yml' if load_step.beside or load_step.companions else 'step.yml' }}"
  loop: "{{ lookup('warren.load._run', 'lane') }}"
  loop_control: {loop_var: load_step, label: "{{ load_step.key }}"}

- name: Skip the rest if the generator works alone
  ansible.builtin.meta: end_host
  when: ansible_play_hosts_all | length == 1

- name: Tell the other hosts that these steps are over
  warren.load._run: {stage: close_lane}
