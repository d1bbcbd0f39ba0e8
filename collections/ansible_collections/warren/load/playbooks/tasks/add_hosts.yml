---
# Adds the hosts that the inventory leaves to us.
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

# A `become` for all hosts is meant for the cluster's hosts. The generator never needs root.
- name: Keep a local generator from becoming root
  ansible.builtin.add_host:
    name: "{{ settings_generator }}"
    ansible_become: false
  changed_when: false
  when:
    - lookup('warren.load._connection', settings_generator).plugin == 'local'
    - lookup('warren.load._connection', settings_generator).becomes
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
