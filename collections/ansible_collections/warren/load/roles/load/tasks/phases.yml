---
# The steps of this host: the scenario's main line on the generator, or one step beside it on a companion host.
- name: Reset the results of the companion
  ansible.builtin.set_fact: {load_trouble: "", load_broken: {}, load_records: {}, load_fault_rows: []}
  when: "'warren_load_companions' in group_names"

- name: Run the steps of the scenario
  when: load_trouble == '' and not ansible_check_mode
  ansible.builtin.include_tasks: step.yml
  loop: "{{ lookup('warren.load._run', 'lane') }}"
  loop_control: {loop_var: load_step, label: "{{ load_step.key }}"}

- name: Tell the other hosts that these steps are over
  warren.load._step:
    state: closed
  when: load_run.load_companions | default(false) or 'warren_load_sharers' in groups
