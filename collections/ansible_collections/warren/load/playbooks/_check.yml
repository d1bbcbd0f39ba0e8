---
# Private. Checks the run's preconditions before anything is changed, and locks the cluster.
- name: Start a new run
  hosts: "{{ query('warren.load._play_hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    # Publish an error verdict and a placeholder JUnit report first, so that a run that is refused or killed still has both.
    - name: Publish error as the preliminary verdict
      ansible.builtin.set_stats:
        aggregate: false
        data:
          warren_load: {verdict: error, green: false, run_id: "", results: ""}
      run_once: true
      when: not ansible_check_mode

    - name: Evaluate the settings
      warren.load._call:
        call: _evaluate
      register: _load_evaluated
      run_once: true
      no_log: true

    - name: Replace the results of the previous run
      run_once: true
      block:
        - name: Check that no option leaves out the load
          warren.load._call:
            call: _new_run
            results_dir: "{{ lookup('warren.load._setting', 'results_dir') | default(omit, true) }}"
        - &begin_junit
          name: Write a pending JUnit report
          warren.load._call:
            call: _begin_junit
            results_dir: "{{ lookup('warren.load._setting', 'results_dir') | default(omit, true) }}"
          register: load_junit
      rescue:
        - *begin_junit
        - &refuse
          name: Record why the run was refused
          warren.load._call:
            call: _fail

- name: Check the settings
  ansible.builtin.import_playbook: _settings.yml
  vars: {settings_playbook: run, cluster_evaluated: true}

- name: Check the run
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Check the run
      block:
        - name: Check the scenario, the objectives file and the disks
          warren.load._run: {stage: check}
      rescue:
        - *refuse

- name: Survey the hosts
  ansible.builtin.import_playbook: _survey.yml

- name: Prepare the run
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Prepare the run
      block:
        - name: Check the running cluster and the workers' memory
          warren.load._run: {stage: decide}

        - name: Install the libraries of the generator
          ansible.builtin.import_role:
            name: warren.load.generator
            rolespec_validate: false

        - name: Begin the run
          ansible.builtin.import_role:
            name: warren.load.load
            tasks_from: begin
      rescue:
        - *refuse

- name: Prepare the other generators
  hosts: "{{ lookup('warren.load._run', 'generators_to_prepare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Prepare the generator
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: generator
