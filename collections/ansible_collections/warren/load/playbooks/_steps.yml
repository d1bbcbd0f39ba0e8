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

# Each step beside another has an inventory host that stands for the generator. The free strategy lets none of them wait for the others.
- name: Run the steps
  hosts: >-
    {{ (groups['generators'] | default([]))[:1] + groups['warren_load_companions'] | default([]) + groups['warren_load_bystanders'] | default([]) }}
  strategy: "ansible.builtin.{{ 'free' if 'warren_load_companions' in groups else 'linear' }}"
  gather_facts: false
  tags: [load]
  tasks:
    - name: Run the steps of this host
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: phases
        rolespec_validate: false
      when: "'warren_load_bystanders' not in group_names"

- name: Recover the generator if a task could not reach a host
  hosts: "{{ groups['warren_load_bystanders'] + groups['generators'][:1] if 'warren_load_bystanders' in groups else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Clear the errors of the generator
      ansible.builtin.meta: clear_host_errors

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
