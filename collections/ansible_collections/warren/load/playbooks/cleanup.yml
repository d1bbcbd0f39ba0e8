---
# Every play has the variable settings_playbook, which hides the settings that a clean-up does not use.
- name: Check the settings
  ansible.builtin.import_playbook: _settings.yml
  vars: &clean_up {settings_playbook: cleanup}

- name: Check that no run is in progress
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    # A run or series that cleans up after itself leaves this to the user's own cleanup.
    - name: Clean the controller, and remember errors
      when: load_only_run is not defined
      block:
        - name: Remove what killed playbooks left on the controller
          warren.load._run: {stage: remove_abandoned}
      rescue:
        - name: Remember the error
          ansible.builtin.set_fact:
            cleanup_controller_trouble: "{{ ansible_failed_result.msg }}"

    - name: Install the libraries of the generator
      ansible.builtin.import_role:
        name: warren.load.generator
        rolespec_validate: false
      tags: [always]

    - name: Remove the lock of an ended run
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: cleanup/check_no_run

- name: Stop faults, samplers and profilers
  hosts: &all_hosts >-
    {{ (groups['managers'] | default([]) + groups['workers'] | default([]) + groups['hollow_workers'] | default([])
        + groups['generators'] | default([])) | unique }}
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    - name: Look for Warren's nodes
      warren.load._run: {stage: find_nodes}
      ignore_unreachable: true

    - name: Leave the hosts alone while a run is in progress
      ansible.builtin.meta: end_play
      when: hostvars[load_cluster.generator].cluster_claimed.in_use is defined

    # In the sandbox, the generator owns all samplers and faults.
    - name: Skip hosts that take no part in runs
      ansible.builtin.meta: end_host
      when: inventory_hostname not in lookup('warren.load._run', 'sampler_hosts') + lookup('warren.load._run', 'read_only_hosts')

    # Undo faults first, because a paused process ignores SIGTERM and a disconnected host does not answer.
    - name: Undo the faults of earlier runs
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: cleanup/undo_faults

    - name: Stop the samplers and profilers of earlier runs
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: cleanup/stop_samplers

- name: Clean the other generators
  hosts: "{{ (groups['generators'] | default([]))[1:] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    - name: Skip the generators while a run is in progress
      ansible.builtin.meta: end_play
      when: hostvars[load_cluster.generator].cluster_claimed.in_use is defined or hostvars[load_cluster.generator].load_lock.note is not defined

    # A generator that does not answer must not keep the cluster from being cleaned.
    - name: Clean the generator if it answers
      block:
        - name: Stop the engines of earlier runs, and remove their files
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: cleanup/remove_shares
      rescue:
        - name: Report that the generator was not cleaned
          ansible.builtin.debug:
            msg: "{{ inventory_hostname }} was not cleaned. The cleanup continues without it."

# Stopping a run's own sandbox removes its services too, which is faster than deleting them.
- name: Stop the sandbox nodes that earlier runs started
  ansible.builtin.import_playbook: _take_down.yml
  vars: {<<: *clean_up, take_down_left: true, take_down_if_sandbox: true}

- name: Clean the cluster
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    - name: Read which containers earlier runs had
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: cleanup/read_journals

    # A cluster that does not answer must not keep its hosts from being cleaned.
    - name: Remove leftovers, and remember errors
      block:
        - name: Remove what earlier runs left
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: cleanup/remove_services
      rescue:
        - name: Remember the error
          ansible.builtin.set_fact:
            cleanup_trouble: "{{ (ansible_failed_result | default({})).msg | default('unknown', true) }}"

# Clean the hosts after the cluster, because Warren restarts containers while their services exist.
# The generator takes part so that the playbook continues even if every worker is unreachable.
- name: Clean the workers' hosts
  hosts: *all_hosts
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    - name: Remove containers, and remember errors
      block:
        - name: Remove the containers of earlier runs
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: cleanup/remove_containers
      rescue: &keep_host_trouble
        - name: Remember the error
          ansible.builtin.set_fact:
            cleanup_host_trouble: "{{ (ansible_failed_result | default({})).msg | default('unknown', true) }}"

- name: Check which containers are orphans
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    - name: Look for the owners of unknown containers
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: cleanup/find_owners

- name: Finish cleaning the workers' hosts
  hosts: *all_hosts
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    - name: Handle orphans, and remember errors
      when: cleanup_host_trouble is not defined
      block:
        - name: Report or remove orphans
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: cleanup/remove_orphans
      rescue: *keep_host_trouble

# On other hosts, stop the nodes last: only the managers can tell which containers belong to a run.
- name: Stop the nodes that earlier runs started
  ansible.builtin.import_playbook: _take_down.yml
  vars: {<<: *clean_up, take_down_left: true, take_down_if_sandbox: false}

- name: Report the state of the cluster
  hosts: *all_hosts
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [cleanup]
  vars: *clean_up
  tasks:
    - name: Skip hosts that are clean
      ansible.builtin.meta: end_host
      when: cleanup_trouble is not defined and cleanup_host_trouble is not defined and cleanup_controller_trouble is not defined

    - name: Check that the cluster is clean
      ansible.builtin.fail:
        msg: "{{ [cleanup_trouble | default(''), cleanup_host_trouble | default(''), cleanup_controller_trouble | default('')] | select | join('\n') }}"

- name: Report what could not be stopped
  ansible.builtin.import_playbook: _take_down_report.yml
  vars: *clean_up
  tags: [cleanup]
