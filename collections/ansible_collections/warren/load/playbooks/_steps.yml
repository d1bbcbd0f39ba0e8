---
# Private. The plan, the steps of the scenario, and the cleanup.
- name: Prepare the load
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  vars:
    load_bring_up_trouble: "{{ load_restore_trouble }}"
  tasks:
    - name: Check the cluster and plan the run
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: prepare
        rolespec_validate: false
      vars: {load_watched_apart: true}

    - name: Add hosts for the steps that run beside others
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: companions
        rolespec_validate: false

# Each step beside another has an inventory host that stands for the generator. The free strategy lets none of them wait for the others,
# nor for the other generators.
- name: Run the steps
  hosts: >-
    {{ (groups['generators'] | default([]))[:1] + groups['warren_load_companions'] | default([]) + groups['warren_load_sharers'] | default([])
       + groups['warren_load_bystanders'] | default([]) }}
  strategy: "ansible.builtin.{{ 'free' if 'warren_load_companions' in groups or 'warren_load_sharers' in groups else 'linear' }}"
  gather_facts: false
  tags: [load]
  tasks:
    - name: Run the steps of this host
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: phases
        rolespec_validate: false
      when: "'warren_load_bystanders' not in group_names and 'warren_load_sharers' not in group_names"

    - name: Send the shares of the other generators
      ansible.builtin.include_role:
        name: warren.load.load
        tasks_from: shares
        rolespec_validate: false
        apply: {tags: [load]}
      when: "'warren_load_sharers' in group_names and inventory_hostname in load_run.load_sharers"

    # Ansible drops a host whose task could not reach another one. Only a host in the same play can bring it back.
    - name: Wait until the other hosts have run their steps
      warren.load._step:
        state: awaited
      when: "'warren_load_bystanders' in group_names and ('warren_load_companions' in groups or 'warren_load_sharers' in groups)"

    - name: Remember which hosts were dropped
      ansible.builtin.set_fact:
        load_dropped: {run_id: "{{ load_run.load_run_id }}", hosts: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) }}"}
      when: "'warren_load_bystanders' in group_names"

    - name: Bring back the hosts that were dropped
      ansible.builtin.meta: clear_host_errors
      when: "'warren_load_bystanders' in groups"

- name: Clean up
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Collect the errors of the steps
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: audited
        rolespec_validate: false

    - name: Clean up after the load
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: cleaned
        rolespec_validate: false
