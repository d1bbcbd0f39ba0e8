---
# Starts the missing nodes of the sandbox, or of a cluster with warren_load_binary. Other clusters are left alone.
# No task may fail for good, because Ansible would end the playbook. A load test (bring_up_run) must still stop its nodes, and cluster-up must name them.
- name: Stop the cluster that is replaced
  hosts: "{{ lookup('warren.load._run', 'hosts_to_replace') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  tasks:
    - name: Stop the nodes, and remember errors
      when: not bring_up_restore | default(false) and not (ansible_check_mode and bring_up_run | default(false))
      block:
        - name: Stop the cluster that is replaced
          warren.load._run: {stage: replace}
      rescue: &remember
        - name: Remember the first error
          ansible.builtin.set_fact:
            bring_up_trouble: "{{ bring_up_trouble | default((ansible_failed_result | default({})).msg) | default('unknown', true) }}"

- name: Correct the clocks of our own VMs
  ansible.builtin.import_playbook: _clocks.yml
  vars:
    clocks_wanted: "{{ not bring_up_restore | default(false) }}"

- name: Prepare the generator
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  vars: &shared
    bring_up_cluster: "{{ lookup('warren.load.cluster') }}"
    # In check mode, the namespace hosts of a sandbox may not exist.
    bring_up_wanted: >-
      {{ (not bring_up_restore | default(false) or lookup('warren.load._run', 'restores'))
         and not (ansible_check_mode and bring_up_cluster['_network'].in_inventory and not bring_up_cluster['_network'].running) }}
    # "yes" if the nodes that start now are only for this run.
    bring_up_for_run: >-
      {{ 'yes' if bring_up_run | default(false) and not bring_up_cluster.keep and not lookup('warren.load._run', 'replaces_kept') else '' }}
  tasks:
    - name: Install the libraries of the generator
      ansible.builtin.import_role:
        name: warren.load.generator
        rolespec_validate: false

    # Once the sandbox runs, its pid files record the ports.
    - name: Choose free ports for the sandbox
      ansible.builtin.set_fact:
        bring_up_port_base: "{{ lookup('warren.load._run', 'free_port_base') }}"
      when:
        - lookup('warren.load._setting', 'port_base') == ''
        - bring_up_cluster.sandbox and not bring_up_cluster.found and bring_up_cluster.lost_nodes | length == 0

    - name: Install the simulator, and remember errors
      block:
        - name: Install the simulator
          ansible.builtin.import_role:
            name: warren.load.simulator
            rolespec_validate: false
          vars:
            _simulator_wanted: >-
              {{ not bring_up_cluster.sandbox
                 and (bring_up_cluster.simulated or bring_up_cluster.hollow_hosts | length > 0 or bring_up_cluster.hollow_workers > 0
                      or bring_up_cluster.capacity_dimension == 'nodes') }}
      rescue: *remember

    - name: Create the hosts of the sandbox, and remember errors
      when:
        - bring_up_cluster['_network'].in_inventory
        - not bring_up_restore | default(false) and not (ansible_check_mode and bring_up_run | default(false))
        - bring_up_trouble is not defined
      block:
        - name: Create the namespace hosts of the sandbox
          warren.load._run: {stage: create_sandbox_hosts}
      rescue: *remember

    - name: Give the sandbox's real managers network namespaces
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: create_manager_namespaces
      when:
        - bring_up_cluster.sandbox and bring_up_cluster.binary != ''
        - not bring_up_restore | default(false) and bring_up_trouble is not defined

- name: Start the managers
  hosts: "{{ groups['managers'] | default([]) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  vars: *shared
  tasks:
    - name: Skip managers that need no start
      ansible.builtin.meta: end_host
      when: >-
        not bring_up_cluster.ours or inventory_hostname not in bring_up_cluster.manager_hosts
        or (ansible_check_mode and bring_up_run | default(false)) or not bring_up_wanted
        or not bring_up_restore | default(false)
           and (hostvars[bring_up_cluster.generator].bring_up_trouble is defined or bring_up_trouble is defined)

    - name: Keep managers that cluster-up started
      ansible.builtin.meta: end_host
      when: bring_up_run | default(false) and inventory_hostname in bring_up_cluster.kept_nodes

    - name: Start the missing manager
      block:
        - name: Restrict Warren's ports to the cluster's hosts
          warren.load._run: {stage: restrict_ports}
          when: inventory_hostname in bring_up_cluster['_exposed'] and not ansible_check_mode

        - name: Install the simulator for managers
          ansible.builtin.import_role:
            name: warren.load.simulator
            rolespec_validate: false
          run_once: true
          vars:
            _simulator_wanted: "{{ bring_up_cluster.sandbox and bring_up_cluster.binary == '' }}"

        - name: Prepare the containerd of a hybrid node
          ansible.builtin.include_role:
            name: warren.load.load
            tasks_from: prepare_hybrid_host
          when: bring_up_cluster['_hybrid']

        - name: Run the manager
          ansible.builtin.import_role:
            name: warren.load.manager
            rolespec_validate: false
          vars:
            manager_for_run: "{{ bring_up_for_run }}"

        # A build may listen on more addresses than it was given.
        - name: Restrict the ports that the manager has opened
          warren.load._run: {stage: restrict_ports}
          when: inventory_hostname in bring_up_cluster['_exposed'] and manager_process.started | default(false)
      rescue: &keep_trouble
        - name: Remember the error for the verdict
          ansible.builtin.set_fact:
            bring_up_trouble: "{{ (ansible_failed_result | default({})).msg | default('another manager failed', true) }}"
        - name: Collect the evidence, and remember errors
          block:
            - name: Record a crash at start-up
              warren.load._run: {stage: record_failed_start}
            - name: Fetch the log of the host
              ansible.builtin.import_role:
                name: warren.load.cluster
                tasks_from: hosts/inspect
                rolespec_validate: false
              vars:
                cluster_evidence_dir: "{{ bring_up_cluster.controller_dir }}/logs"
                cluster_only_logs: true
              when: bring_up_cluster.ours
            - name: Remove the network namespaces of the managers
              warren.load._run: {stage: remove_manager_namespaces}
              when:
                - not (bring_up_run | default(false) or bring_up_restore | default(false))
                - lookup('warren.load._run', 'manager_namespaces_unused')
          rescue: *remember
        - name: Remove the firewall of a manager that did not start
          warren.load._run: {stage: remove_firewall}
          failed_when: false
          when: inventory_hostname in bring_up_cluster['_exposed'] and not ansible_check_mode
      always:
        - name: Count the starts, and remember errors
          when: manager_founded['_starts'].attempts | default(0) > 0
          block:
            - name: Count the first manager's starts
              warren.load._run: {stage: count_starts}
          rescue: *remember

- name: Choose the workers to start
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  tasks:
    - &skip_without_workers
      name: Skip this without worker hosts
      ansible.builtin.meta: end_play
      when: groups['workers'] | default([]) | length == 0

    - name: Choose the workers, and remember errors
      block:
        - name: Find the workers that need a start
          warren.load._run: {stage: choose_workers}
      rescue: *remember

# Each kind of worker has its own play, because skipping a task takes as long as running a short one.
- name: Start hollow workers on their hosts
  hosts: "{{ lookup('warren.load._run', 'workers_to_start') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  vars: *shared
  tasks:
    - name: Skip hollow workers that need no start
      ansible.builtin.meta: end_host
      when: >-
        bring_up_cluster.worker_kind != 'hollow' or (ansible_check_mode and bring_up_run | default(false)) or not bring_up_wanted
        or (groups['managers'] + [bring_up_cluster.generator]) | map('extract', hostvars) | selectattr('bring_up_trouble', 'defined') | list | length > 0

    - name: Start the missing hollow worker
      block:
        - name: Run the hollow worker
          ansible.builtin.import_role:
            name: warren.load.hollow_workers
            tasks_from: host
            rolespec_validate: false
          vars:
            hollow_workers_for_run: "{{ bring_up_for_run }}"
      rescue: &record_missing
        - name: Collect the evidence, and remember errors
          block:
            - name: Record why the worker is missing
              warren.load._run: {stage: record_missing_worker}
            - name: Fetch the log of the host
              ansible.builtin.import_role:
                name: warren.load.cluster
                tasks_from: hosts/inspect
                rolespec_validate: false
              vars:
                cluster_evidence_dir: "{{ bring_up_cluster.controller_dir }}/logs"
                cluster_only_logs: true
              when: (ansible_failed_result | default({})).unreached is not defined
          rescue: *remember

- name: Start real workers
  hosts: "{{ lookup('warren.load._run', 'workers_to_start') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  vars: *shared
  tasks:
    - name: Skip real workers that need no start
      ansible.builtin.meta: end_host
      when: >-
        bring_up_cluster.worker_kind != 'real' or (ansible_check_mode and bring_up_run | default(false)) or not bring_up_wanted
        or (groups['managers'] + [bring_up_cluster.generator]) | map('extract', hostvars) | selectattr('bring_up_trouble', 'defined') | list | length > 0

    - name: Start the missing real worker
      block:
        - name: Prepare containerd
          ansible.builtin.import_role:
            name: warren.load.containerd
            rolespec_validate: false

        - name: Check that the sandbox can run a container
          warren.load._run: {stage: try_container}
          when: bring_up_cluster['_network'].in_inventory

        - name: Run the worker
          ansible.builtin.import_role:
            name: warren.load.worker
            rolespec_validate: false
          vars:
            worker_for_run: "{{ bring_up_for_run }}"
      rescue: *record_missing

- name: Count the workers
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  tasks:
    - *skip_without_workers

    - name: Count the workers, and remember errors
      block:
        - name: Check that enough workers are ready
          warren.load._run: {stage: count_workers}
      rescue:
        - name: Remember the error for the verdict
          ansible.builtin.set_fact:
            bring_up_trouble: "{{ ansible_failed_result.msg }}"
        - name: Read the end of the first manager's log
          warren.load._run:
            stage: read_manager_log
            host: "{{ item }}"
          loop: "{{ lookup('warren.load.cluster').manager_hosts[:1] }}"
          delegate_to: "{{ item }}"
          ignore_unreachable: true
          failed_when: false
          when: bring_up_run | default(false)

- name: Start the fleets of hollow workers
  hosts: "{{ (groups['hollow_workers'] | default([]) + (groups['generators'] | default([]))[:1]) | unique }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  vars:
    <<: *shared
    # This is true if a run started the hollow workers only for itself, so that they stop when that run ends.
    bring_up_fleet_leaves: >-
      {{ ([hollow_workers_start | default({})] + (hollow_workers_start | default({})).results | default([])) | selectattr('labels', 'defined')
         | selectattr('labels.run', 'equalto', 'yes') | list | length > 0 }}
  tasks:
    - name: Skip this if no hollow workers need to start
      ansible.builtin.meta: end_host
      when: >-
        bring_up_cluster.hollow_workers == 0 or inventory_hostname not in bring_up_cluster.fleet_hosts + [bring_up_cluster.generator]
        or (ansible_check_mode and bring_up_run | default(false)) or not bring_up_wanted
        or bring_up_restore | default(false) and bring_up_fleet_leaves
        or lookup('warren.load._run', 'hosts_in_use') | map('extract', hostvars) | selectattr('bring_up_trouble', 'defined') | list | length > 0

    # Keep the running hollow workers only with a single manager. With several, the leader may have changed, and the workers must follow it.
    - name: Keep hollow workers that cluster-up started
      ansible.builtin.meta: end_host
      when:
        - bring_up_run | default(false)
        - "'hollow-workers' in bring_up_cluster.kept_nodes"
        - bring_up_cluster.manager_hosts | length == 1
        - bring_up_cluster.manager_hosts[0] in bring_up_cluster.kept_nodes
        - hostvars[bring_up_cluster.manager_hosts[0]].manager_founded is not defined
        - bring_up_cluster.found.workers | default(0) | int == bring_up_cluster.hollow_workers | int
        - bring_up_cluster.found.hollow_fixed | default('') == bring_up_cluster.fixed | join(',')

    - name: Start the missing fleet
      block:
        # A sandbox with simulated managers needs no installation here, because the simulator was installed with the managers.
        - name: Install the simulator for hollow workers
          ansible.builtin.import_role:
            name: warren.load.simulator
            rolespec_validate: false
          vars:
            _simulator_wanted: "{{ bring_up_cluster.sandbox and bring_up_cluster.binary != '' }}"

        - name: Run the hollow workers
          ansible.builtin.import_role:
            name: warren.load.hollow_workers
            rolespec_validate: false
          vars:
            hollow_workers_for_run: "{{ bring_up_for_run }}"
      rescue: *keep_trouble
