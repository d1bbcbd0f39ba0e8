---
# Compares the results of runs, and needs no cluster: -e base=RUNS -e new=RUNS.
# RUNS is a comma-separated list of run ids, `latest`, `previous`, paths or folders of runs.
- name: Check the inventory
  ansible.builtin.import_playbook: _inventory.yml
  vars: {settings_needs_hosts: false}

- name: Compare two runs
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tags: [compare]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
  tasks:
    - name: Check the settings
      warren.load._call: {call: _check_settings, playbook: compare}

    - name: Show two runs side by side
      warren.load.compare:
        base: "{{ [query('warren.load._argument', 'base') | first | default('previous', true)] | flatten | join(',') }}"
        new: "{{ [query('warren.load._argument', 'new') | first | default('latest', true)] | flatten | join(',') }}"
        threshold: "{{ query('warren.load._argument', 'threshold') | first | default(omit) }}"
        results_dir: "{{ lookup('warren.load._setting', 'results_dir') | default(omit, true) }}"
      register: compare_made
      changed_when: false

    - name: Check the verdict on two sets of runs
      warren.load._call:
        call: _fail
        msg: "{{ compare_made.verdict }}: {{ compare_made.summary }}"
        _summarised: true
      when: not compare_made.green | default(true)
