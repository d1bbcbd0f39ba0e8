---
# Every play has the variable settings_playbook, which hides the settings that a clean-up does not use.
- name: Check the settings
  ansible.builtin.import_playbook: _settings.yml
  vars: &clean_up {settings_playbook: cluster-down}

- name: Protect a load test in progress
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [take_down]
  vars: *clean_up
  tasks:
    - name: Check that no load test uses the cluster
      ansible.builtin.import_role:
        name: warren.load.cluster
        tasks_from: stop/confirm_if_in_use
        rolespec_validate: false

- name: Stop the cluster
  ansible.builtin.import_playbook: _take_down.yml
  vars: *clean_up

- name: Remove what is left of the cluster
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [take_down]
  vars: *clean_up
  tasks:
    # Skip the rest of the play if stopping a node failed: the pid files are still needed, and one of our own nodes may still answer.
    - name: Skip this if something was not stopped
      ansible.builtin.meta: end_play
      when: lookup('warren.load._run', 'hosts_in_use') | map('extract', hostvars) | selectattr('take_down_trouble', 'defined') | list | length > 0

    - name: Remove the cluster's folder on the generator
      ansible.builtin.import_role:
        name: warren.load.cluster
        tasks_from: stop/remove_sandbox_folder
        rolespec_validate: false

    - name: Look for a cluster that was started elsewhere
      ansible.builtin.import_role:
        name: warren.load.cluster
        tasks_from: stop/list_foreign_nodes
        rolespec_validate: false

- name: Report what could not be stopped
  ansible.builtin.import_playbook: _take_down_report.yml
  vars: *clean_up
  tags: [take_down]
