---
# Shows comparable runs over time, marks where their results changed, and exports the data. Needs no cluster.
# With -e gate=true it fails if the newest runs failed or got worse.
- name: Check the inventory
  ansible.builtin.import_playbook: _inventory.yml
  vars: {settings_needs_hosts: false}

- name: Show the runs over time
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tags: [history]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
  tasks:
    - name: Check the settings
      warren.load._call: {call: _check_settings, playbook: history}

    - name: Find the change points and write the page and the exports
      warren.load.history:
        results_dir: "{{ lookup('warren.load._setting', 'results_dir') | default(omit, true) }}"
        gate: "{{ query('warren.load._argument', 'gate') | first | default(omit) }}"
        accept: "{{ query('warren.load._argument', 'accept') | first | default(omit) }}"
      register: history_made
      changed_when: false
      # The next task fails instead, without printing this task's result.
      failed_when: false

    - name: Check the gate
      ansible.builtin.fail:
        msg: "{{ history_made.msg }}"
      when: history_made.msg is defined
