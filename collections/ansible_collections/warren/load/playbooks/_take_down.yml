---
# Stops the nodes of a cluster that these playbooks manage.
# After a load test (take_down_run), only the nodes that this test started are stopped.
# In a cleanup (take_down_left), only the nodes that any load test started are stopped.
# Errors are reported at the end, so that one unreachable host does not leave the others running.
- name: Stop the fleets of hollow workers
  hosts: "{{ (groups['hollow_workers'] | default([]) + (groups['generators'] | default([]))[:1]) | unique }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [take_down]
  vars: &stays
    # Keep the nodes running if they were restored after a fault, replace a lasting cluster, or hold a load that the user keeps.
    take_down_stays: "{{ lookup('warren.load._run', 'restores') or lookup('warren.load._run', 'replaces_kept') or take_down_keeps }}"
    # This is true if another run has reserved the cluster: either a cleanup found the reservation, or this run was refused because of it.
    take_down_in_use: >-
      {{ take_down_left | default(false) and hostvars[groups['generators'][0]].cluster_claimed.in_use is defined
         or take_down_run | default(false) and lookup('warren.load._run', 'claimed_by_another') }}
    take_down_finds_ours: "{{ lookup('warren.load.cluster').ours or lookup('warren.load._run', 'has_node_of_a_run') }}"
    # A run judges how Warren's own processes end.
    take_down_watch_for: >-
      {{ lookup('warren.load._run', 'run_id') if take_down_run | default(false) and not lookup('warren.load.cluster').simulated else '' }}
    take_down_keeps: >-
      {{ take_down_run | default(false) and lookup('warren.load.cluster').keep
         and lookup('warren.load._run', 'planned') }}
    # With `keep`, no node is marked as the run's own. If the run stops its new manager all the same, the workers go too.
    take_down_gives_up: >-
      {{ lookup('warren.load.cluster').keep and not take_down_stays
         and lookup('warren.load.cluster').manager_hosts | map('extract', hostvars) | selectattr('manager_founded.started', 'defined')
             | map(attribute='manager_founded.started') is any }}
  tasks:
    # With a `when` on the import instead, each host would fork for each task only to skip it.
    - &skip_other_kind
      name: Skip the other kind of cluster
      ansible.builtin.meta: end_host
      when: take_down_if_sandbox is defined and take_down_if_sandbox != lookup('warren.load.cluster').sandbox

    - name: Skip hollow workers that are still needed
      ansible.builtin.meta: end_host
      when: >-
        take_down_in_use or inventory_hostname not in hollow_workers_cluster.fleet_hosts + [hollow_workers_cluster.generator]
        or take_down_run | default(false)
           and (not (hollow_workers_started or take_down_gives_up) or take_down_keeps or take_down_stays and not hollow_workers_leave)
        or take_down_left | default(false) and (hostvars[hollow_workers_cluster.generator].load_lock.note is not defined)

    - name: Stop the fleet, and remember errors
      block:
        - name: Stop the hollow workers
          ansible.builtin.import_role:
            name: warren.load.hollow_workers
            tasks_from: stopped
            rolespec_validate: false
          vars:
            hollow_workers_keep_log: "{{ take_down_run | default(false) or take_down_left | default(false) }}"
            hollow_workers_stop_only: "{{ {'run': 'yes'} if take_down_left | default(false) else {} }}"
      rescue: &keep_trouble
        - name: Remember the error
          ansible.builtin.set_fact:
            take_down_trouble: "{{ (ansible_failed_result | default({})).msg | default('unknown', true) }}"
            take_down_unreached: "{{ (ansible_failed_result | default({})).unreached | default(false) }}"

- name: Stop workers
  hosts: "{{ groups['workers'] | default([]) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [take_down]
  vars: *stays
  tasks:
    - *skip_other_kind

    - name: Skip workers that are still needed
      ansible.builtin.meta: end_host
      when: >-
        take_down_in_use or worker_cluster.endpoint != ''
        or take_down_run | default(false) and (not (worker_started or take_down_gives_up or lookup('warren.load._run', 'worker_failed_to_start'))
                                               or take_down_stays)
        or take_down_left | default(false)
           and (hostvars[worker_cluster.generator].load_lock.note is not defined or not take_down_finds_ours
                or lookup('warren.load._run', 'has_lasting_worker'))

    # Real and hollow workers have their pid files in the same place.
    - name: Stop the worker, and remember errors
      block:
        - name: Stop the worker beside a manager that the settings leave out
          ansible.builtin.import_role:
            name: warren.load.worker
            tasks_from: stopped
            rolespec_validate: false
          vars:
            worker_cluster: "{{ lookup('warren.load.cluster') | combine({'worker_dir': lookup('warren.load.cluster').node_dir ~ '-worker'}) }}"
          when:
            - not (take_down_run | default(false) or take_down_left | default(false))
            - inventory_hostname in groups['managers'] | default([]) | difference(worker_cluster.manager_hosts)

        - name: Stop the worker
          ansible.builtin.import_role:
            name: warren.load.worker
            tasks_from: stopped
            rolespec_validate: false
          vars:
            worker_stop_only: "{{ {'run': 'yes'} if take_down_left | default(false) else {} }}"
            _worker_watch_for: "{{ '' if worker_cluster.worker_kind == 'hollow' else take_down_watch_for }}"

        # Only a run knows from its settings what was started. Other playbooks go by the folders beside the worker's pid file.
        - name: Skip hosts with nothing else to stop
          ansible.builtin.meta: end_host
          when: >-
            take_down_run | default(false) and (worker_cluster.worker_kind == 'hollow' or not containerd_here and containerd_archive == '')
            or take_down_left | default(false) and worker_stop is not changed
            or worker_stop.stopped and worker_stop['_found'] | default(none) == []

        - name: Stop the containers
          ansible.builtin.import_role:
            name: warren.load.containerd
            tasks_from: stopped
            rolespec_validate: false
          vars:
            # A cleanup keeps containers of unknown origin.
            _containerd_stays: "{{ take_down_left | default(false) }}"
      rescue: *keep_trouble

- name: Stop managers
  hosts: "{{ groups['managers'] | default([]) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [take_down]
  vars: *stays
  tasks:
    - *skip_other_kind

    - name: Skip managers that are still needed
      ansible.builtin.meta: end_host
      when: >-
        take_down_in_use or manager_cluster.endpoint != ''
        or take_down_run | default(false) and (not (manager_started or _manager_start_is_unknown) or take_down_stays)
        or take_down_left | default(false) and (hostvars[manager_cluster.generator].load_lock.note is not defined or not take_down_finds_ours)

    - name: Skip hosts where no manager was started
      ansible.builtin.meta: end_host
      when:
        - manager_cluster.local and not manager_cluster.node_dir is directory
        - inventory_hostname not in manager_cluster.lost_nodes

    - name: Stop the manager, and remember errors
      block:
        - name: Stop the manager
          ansible.builtin.import_role:
            name: warren.load.manager
            tasks_from: stopped
            rolespec_validate: false
          vars:
            manager_keep_log: "{{ take_down_run | default(false) or take_down_left | default(false) }}"
            manager_stop_only: "{{ {'run': 'yes'} if take_down_left | default(false) or take_down_run | default(false) and not manager_started else {} }}"
            _manager_watch_for: "{{ take_down_watch_for }}"
      rescue: *keep_trouble

- name: Remove the firewalls of stopped managers
  hosts: "{{ lookup('warren.load._run', 'firewalls_to_remove') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [take_down]
  vars: *stays
  tasks:
    - *skip_other_kind

    - name: Remove the firewall, and remember errors
      when: not take_down_in_use and take_down_trouble is not defined
      block:
        - name: Remove the firewall
          warren.load._run: {stage: remove_firewall}
      rescue: *keep_trouble

- name: Remove what the stopped nodes leave
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [take_down]
  vars: *stays
  tasks:
    - *skip_other_kind

    - name: Remove the hosts of the sandbox, and remember errors
      when: lookup('warren.load._run', 'sandbox_hosts_unused')
      block:
        - name: Remove the namespace hosts of the sandbox
          warren.load._run: {stage: remove_sandbox_hosts}
      rescue: *keep_trouble

    - name: Remove the namespaces of the sandbox's managers, and remember errors
      block:
        - name: Remove the network namespaces of the managers
          warren.load._run: {stage: remove_manager_namespaces}
          when: lookup('warren.load._run', 'manager_namespaces_unused')
      rescue: *keep_trouble

    - name: Skip this unless the cluster keeps running without them
      ansible.builtin.meta: end_host
      when: lookup('warren.load._run', 'node_removal') | length == 0

    - name: Remove the nodes, and remember errors
      block:
        - name: Install the libraries of the generator
          ansible.builtin.import_role:
            name: warren.load.generator
            rolespec_validate: false

        - name: Remove the nodes
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: cleanup/remove_nodes
      rescue: *keep_trouble
