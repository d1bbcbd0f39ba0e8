---
- name: Prepare the hosts that work beside the generator
  when:
    - load_trouble == '' and not ansible_check_mode
    - lookup('warren.load._run', 'schedule.companions') | length > 0
  block:
    - name: Add a host for each step beside another
      warren.load.companion:
        name: "{{ item.key }}"
        groups: [generators, warren_load_companions]
        variables:
          load_part: "{{ {'probe': 'probing', 'recovery': 'recovering', 'faults': 'faulting'}.get(item.value, 'loading') }}"
          load_run_id: "{{ load_run_id }}"
      changed_when: false
      no_log: true
      loop: "{{ lookup('warren.load._run', 'schedule.companions') | dict2items }}"

    - name: Remember that companion hosts were added
      ansible.builtin.set_fact:
        load_companions: true

- name: Give the other generators a lane
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: [warren_load_sharers]
  changed_when: false
  loop: "{{ load_sharers if load_trouble == '' and not ansible_check_mode else [] }}"

# playbooks/_steps.yml says why.
- name: Add a host that outlives the user's tasks
  ansible.builtin.add_host:
    name: step-bystander
    groups: [warren_load_bystanders]
    ansible_connection: local
  changed_when: false
  when:
    - load_trouble == '' and not ansible_check_mode
    - "'tasks' in lookup('warren.load._run', 'schedule.phases')"
