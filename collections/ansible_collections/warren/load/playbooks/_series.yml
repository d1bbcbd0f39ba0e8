---
# Private. Runs several load tests, each in a separate ansible-playbook process.
- name: Begin the series
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tags: [always]
  tasks:
    - name: Publish error as the preliminary verdict
      ansible.builtin.set_stats:
        aggregate: false
        data:
          warren_load: {verdict: error, green: false, results: ""}

    - name: Evaluate the settings
      warren.load._call:
        call: _evaluate
      register: _load_evaluated
      no_log: true

    - name: Write a pending JUnit report
      warren.load._call:
        call: _begin_junit
        results_dir: "{{ lookup('warren.load._setting', 'results_dir') | default(omit, true) }}"
      register: load_junit

    - name: Check the options
      block:
        - name: Check the options of the series
          warren.load._series:
            <<: &options
              kind: "{{ load_series }}"
              base_binary: "{{ base_binary | default(omit) }}"
              new_binary: "{{ new_binary | default(omit) }}"
              base_sha256: "{{ base_binary_sha256 | default(omit) }}"
              new_sha256: "{{ new_binary_sha256 | default(omit) }}"
              playbook: "{{ query('warren.load._argument', 'playbook') | first | default(omit) }}"
              runs: "{{ query('warren.load._argument', 'runs') | first | default(omit) }}"
              part: "{{ query('warren.load._argument', 'part') | first | default(omit) }}"
              threshold: "{{ query('warren.load._argument', 'threshold') | first | default(omit) }}"
            check_only: true
      rescue: &refuse
        - name: Record why the series was refused
          warren.load._call:
            call: _fail

- name: Check the settings
  ansible.builtin.import_playbook: _settings.yml
  vars:
    settings_playbook: "{{ load_series | default('repeat') }}"
    cluster_evaluated: true

- name: Look for a running cluster
  hosts: "{{ groups['managers'] | default([]) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  vars:
    series_cluster: "{{ lookup('warren.load.cluster') }}"
  tasks:
    - name: Skip hosts where the playbooks start no lasting manager
      ansible.builtin.meta: end_host
      when: not series_cluster.ours or series_cluster.sandbox

    - name: Find the manager of this host
      warren.load._call:
        call: _process
        name: "{{ inventory_hostname }}"
        state: queried
        pid_file: "{{ series_cluster.node_dir }}/pid.json"
      register: series_manager
      check_mode: false

# Side-by-side rounds start Warren without _bring_up.yml.
- name: Correct the clocks of our own VMs
  ansible.builtin.import_playbook: _clocks.yml
  vars:
    clocks_wanted: "{{ load_series == 'ab' }}"

- name: Run the series
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Run and report
      block:
        # Another controller's run has its lock only there. A resumed series may hold that lock itself.
        - name: Check that no load test uses the cluster
          ansible.builtin.include_role:
            name: warren.load.cluster
            tasks_from: manager_lock
            rolespec_validate: false
            apply: {check_mode: true, tags: [always]}
          vars:
            cluster_locking: {state: present, run_id: series}
          when: lookup('warren.load.cluster').lock_host != '' and not (ansible_check_mode or lookup('warren.load.cluster').resume)

        - name: Run the load tests
          warren.load._series:
            <<: *options
            running: >-
              {{ groups['managers'] | default([]) | map('extract', hostvars) | selectattr('series_manager.running', 'defined')
                 | map(attribute='series_manager') | selectattr('running') | list }}
          register: series_made
          changed_when: false
      rescue: *refuse

    - name: Publish the verdict
      ansible.builtin.set_stats:
        aggregate: false
        data:
          warren_load:
            verdict: "{{ series_made.verdict }}"
            green: "{{ series_made.green }}"
            results: "{{ series_made.path }}"
      when: not ansible_check_mode

    # Do not reword the verdict line: the recipe in docs/guide-ci.md retries by it.
    - name: Print the verdict
      ansible.builtin.debug:
        msg: "warren.load verdict: {{ series_made.verdict }}"
      when: load_series == 'qualify' and not ansible_check_mode

    - name: Check the verdict
      warren.load._call:
        call: _fail
        msg: "{{ series_made.verdict }}: {{ series_made.summary }}"
        _summarised: true
      when: not series_made.green
