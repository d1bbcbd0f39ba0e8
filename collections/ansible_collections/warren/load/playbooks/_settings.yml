---
# Checks the inventory and the settings at the start of a playbook, and adds the sandbox's hosts if there is no inventory.
- name: Check the inventory
  ansible.builtin.import_playbook: _inventory.yml

- name: Check the settings
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tags: [always]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
    settings_generator: "{{ groups['generators'][0] }}"
  tasks:
    - name: Complete the inventory
      ansible.builtin.include_tasks: tasks/add_hosts.yml
      when: >-
        groups['generators'] | default([]) | length == 0 or lookup('warren.load._connection', settings_generator).becomes
        or lookup('warren.load._run', 'sandbox_hosts') | length > 0

    - name: Check the settings of the cluster
      ansible.builtin.import_role:
        name: warren.load.cluster
        rolespec_validate: false

- name: Check which hosts take part
  hosts: "{{ query('warren.load._play_hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Skip this without --limit
      ansible.builtin.meta: end_play
      when: ansible_limit is not defined

    - name: Check that --limit includes generator and managers
      warren.load._call:
        call: _fail
        msg: >-
          --limit {{ ansible_limit }} leaves out {{ settings_left_out[:3] | join(', ') }}{{ ' and others' if settings_left_out | length > 3 else '' }}. The
          playbooks need all managers and the generator: remove --limit.
      run_once: true
      when: settings_left_out | length > 0
      vars:
        settings_cluster: "{{ lookup('warren.load.cluster') }}"
        settings_left_out: "{{ [settings_cluster.generator] | union(settings_cluster.manager_hosts) | difference(ansible_play_hosts_all) }}"

# Names the hosts on which no module can run, because later tasks may pass over them.
# Gives a user who cannot become root one error message, instead of one from each module.
- name: Check the logins
  hosts: "{{ lookup('warren.load.cluster').logins }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Find the user that tasks run as
      warren.load._call:
        call: _login
        finds_client: "{{ inventory_hostname in groups['managers'] | default([]) and inventory_hostname in lookup('warren.load.cluster')['_exposed'] }}"
      register: cluster_login

    - name: Report the hosts that cannot be reached or read
      ansible.builtin.debug:
        msg: "{{ settings_trouble | join('\n') }}"
      run_once: true
      when: settings_trouble | length > 0
      vars:
        settings_cluster: "{{ lookup('warren.load.cluster') }}"
        settings_trouble: >-
          {{ ansible_play_hosts_all | reject('in', settings_in_report + settings_refused) | warren.load._host_trouble(hostvars, 'cluster_login') }}
        # Leave out the hosts that the diagnosis names, and those that the next task names.
        settings_in_report: "{{ settings_cluster.samplers | map(attribute='host') | list if settings_playbook | default('') == 'diagnose' else [] }}"
        settings_refused: >-
          {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('cluster_login.refused') | map(attribute='inventory_hostname') | list
             if settings_cluster.refusals else [] }}

    - name: Check the user that tasks run as
      warren.load._call:
        call: _fail
        msg: "{{ lookup('warren.load.cluster').refusals | join('\n') }}"
      run_once: true
      when: lookup('warren.load.cluster').refusals | length > 0

# A cluster that the playbooks started admits only the addresses that it knows, and this may be another controller.
- name: Admit this controller
  hosts: "{{ lookup('warren.load._run', 'existing_firewalls') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    # A play's `hosts` does not see the inventory's settings.
    - name: Skip managers that no stranger reaches
      ansible.builtin.meta: end_host
      when: inventory_hostname not in lookup('warren.load.cluster')['_exposed']

    - name: Admit the controller and the listed hosts
      warren.load._run: {stage: admit_clients}
