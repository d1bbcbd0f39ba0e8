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
    - name: Use the sandbox if there is no inventory
      ansible.builtin.set_fact:
        warren_load_sandbox: true
      when: groups['all'] | length == 0 and query('warren.load._setting', 'endpoint', 'provider', errors='ignore') == ['', '']

    - name: Add the managers of the sandbox
      ansible.builtin.add_host:
        name: "manager-{{ item }}"
        groups: [managers]
        ansible_connection: local
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        warren_load_sandbox: true
        _load_added: true
      changed_when: false
      loop: [1, 2, 3, 4, 5]
      loop_control: {label: "manager-{{ item }}"}
      when: groups['all'] | length == 0 and query('warren.load._setting', 'endpoint', 'provider', errors='ignore') == ['', '']

    - name: Add the generator
      ansible.builtin.add_host:
        name: generator
        groups: [generators]
        ansible_connection: local
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        warren_load_sandbox: "{{ lookup('warren.load._setting', 'sandbox', errors='ignore') | default(false, true) }}"
        _load_added: true
      changed_when: false
      when: groups['generators'] | default([]) | length == 0

    # A group's ansible_become is meant for the cluster's hosts. The generator never needs root.
    - name: Keep a local generator from becoming root
      ansible.builtin.add_host:
        name: "{{ settings_generator }}"
        ansible_become: false
      changed_when: false
      when:
        - hostvars[settings_generator].ansible_connection | default('') == 'local'
        - hostvars[settings_generator].ansible_become | default(false) | bool
        - settings_generator not in groups['managers'] | default([]) + groups['workers'] | default([])

    - name: Add the namespace hosts of a sandbox with real workers
      ansible.builtin.add_host:
        name: "{{ item.name }}"
        groups: "{{ item.groups }}"
        ansible_connection: warren.load._netns
        ansible_become: false
        ansible_host: "{{ item.address }}"
        ansible_netns_directory: "{{ item.directory }}"
        ansible_netns_host: "{{ item.name }}"
        ansible_netns_network: "{{ item.network }}"
        ansible_pipelining: true
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        warren_load_sandbox: true
        cluster_sandbox_range: "{{ item.range }}"
        _load_added: true
      changed_when: false
      loop: "{{ lookup('warren.load._run', 'sandbox_hosts') }}"
      loop_control: {label: "{{ item.name }}"}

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
    - name: Check that --limit includes generator and managers
      warren.load._fail:
        msg: >-
          --limit {{ ansible_limit }} leaves out {{ settings_left_out[:3] | join(', ') }}{{ ' and others' if settings_left_out | length > 3 else '' }}. The
          playbooks need all managers and the generator: remove --limit.
      run_once: true
      when:
        - ansible_limit is defined
        - settings_left_out | length > 0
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
      warren.load._login:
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
      warren.load._fail:
        msg: "{{ lookup('warren.load.cluster').refusals | join('\n') }}"
      run_once: true
      when: lookup('warren.load.cluster').refusals | length > 0

# A cluster that the playbooks started admits only the addresses that it knows, and this may be another controller.
- name: Show the generators' addresses to the managers
  hosts: "{{ lookup('warren.load._run', 'generators_to_admit') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Knock at the managers
      warren.load._run: {stage: knock}

- name: Admit this controller
  hosts: "{{ lookup('warren.load._run', 'existing_firewalls') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Admit the controller and the generators
      warren.load._run: {stage: admit_controller}
