---
# The start of every run, up to its load: checks the conditions, starts the cluster and watches its processes.
- name: Start a new run
  hosts: all:localhost
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    # A run that is refused or killed keeps these stats and this report.
    - name: Publish error as the preliminary verdict
      ansible.builtin.set_stats:
        aggregate: false
        data:
          warren_load: {verdict: error, green: false, run_id: "", results: ""}
      run_once: true
      when: not ansible_check_mode

    - name: Replace the results of the previous run
      run_once: true
      block:
        - name: Check that no option leaves out the load
          warren.load.new_run:
            results_dir: "{{ warren_load_results_dir | default(omit, true) }}"
        - &begin_junit
          name: Write a pending JUnit report
          warren.load._begin_junit:
            results_dir: "{{ warren_load_results_dir | default(omit, true) }}"
          register: load_junit
      rescue:
        - *begin_junit
        - &refuse
          name: Record why the run was refused
          warren.load._fail:

- name: Check the settings
  ansible.builtin.import_playbook: settings.yml
  vars: {settings_playbook: run}

- name: Prepare the run
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Prepare the run
      block:
        - name: Check the conditions for the run
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: beforehand
            rolespec_validate: false

        - name: Install the libraries of the generator
          ansible.builtin.import_role:
            name: warren.load.generator
            rolespec_validate: false

        - name: Begin the run
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: begin
            rolespec_validate: false
      rescue:
        - *refuse

- name: Prepare the other generators
  hosts: "{{ (groups['generators'] | default([]))[1:] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Skip generators that have no calls to send
      ansible.builtin.meta: end_host
      when: >-
        inventory_hostname not in load_cluster.generators or load_run.load_lock is not defined
        or lookup('warren.load._run', 'shared_steps') | length == 0

    - name: Prepare the generator
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: generator
        rolespec_validate: false

- name: Start the cluster if this run manages it
  ansible.builtin.import_playbook: bring_up.yml
  vars: {bring_up_run: true}

- name: Inspect and watch the hosts
  hosts: >-
    {{ (groups['managers'] | default([]) + groups['workers'] | default([]) + groups['hollow_workers'] | default([])
        + (groups['generators'] | default([]))[:1]) | unique }}
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    # In the sandbox the generator answers for all managers.
    - name: Skip hosts that take no part
      ansible.builtin.meta: end_host
      when: inventory_hostname not in load_host_names + load_cluster.samplers | map(attribute='host') | list

    - name: Gather facts about the host
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: hosts
        rolespec_validate: false

    - name: Watch the processes
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: watch
        rolespec_validate: false
      vars: {load_watches: ["{{ inventory_hostname }}"]}
