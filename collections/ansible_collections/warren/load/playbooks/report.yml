---
# Regenerates the reports of a run, scorecard or comparison: -e run=<id>, latest or a path.
# No cluster is needed, but reporting on a killed run needs access to that run's generator.
- name: Check the inventory
  ansible.builtin.import_playbook: _inventory.yml
  vars: {settings_needs_hosts: false}

- name: Print the report of a run again
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tags: [report]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
  tasks:
    - name: Check the settings
      warren.load._call: {call: _check_settings, playbook: report}

    - name: Write the reports
      warren.load.render:
        run: "{{ query('warren.load._argument', 'run') | first | default('latest', true) }}"
        results_dir: "{{ lookup('warren.load._setting', 'results_dir') | default(omit, true) }}"
      register: report_made
      # The generator is contacted only to fetch the data that a killed run left there.
      delegate_to: "{{ report_generator }}"
      connection: "{{ report_connection.plugin if groups['generators'] | default([]) else 'local' }}"
      vars:
        report_generator: "{{ groups['generators'] | default(['localhost'], true) | first }}"
        report_connection: "{{ lookup('warren.load._connection', report_generator) }}"
        # As in a run, a local generator becomes root only if it is also one of the cluster's hosts.
        ansible_become: >-
          {{ report_connection.becomes and groups['generators'] | default([]) | length > 0
             and (report_connection.plugin != 'local' or report_generator in groups['managers'] | default([]) + groups['workers'] | default([])) }}
      changed_when: false

    - name: Check the verdict
      warren.load._call:
        call: _fail
        msg: "{{ report_made.summary }}"
        _summarised: true
      when: not report_made.green
