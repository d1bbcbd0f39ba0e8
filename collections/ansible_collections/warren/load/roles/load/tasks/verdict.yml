---
- name: Unlock the first manager
  when: load_lock.note is defined
  vars: {load_phase: lock}
  block:
    - name: Remove the lock from the first manager
      ansible.builtin.import_role:
        name: warren.load.cluster
        tasks_from: manager_lock
        rolespec_validate: false
      vars:
        cluster_locking: {state: absent, run_id: "{{ lookup('warren.load._run', 'run_id') }}"}
  rescue:
    - name: Record the error
      warren.load._run: {stage: record_error}

- name: Finish the run
  block:
    - name: Unlock the cluster, and add late errors to the results
      warren.load._run: {stage: finish}
  rescue:
    - name: Record the error
      warren.load._run: {stage: record_error}

- name: Publish the verdict
  vars:
    load_verdict: "{{ lookup('warren.load._run', 'verdict') }}"
  block:
    - name: Pass the verdict to ansible-runner and AWX
      ansible.builtin.set_stats:
        aggregate: false
        data:
          warren_load: "{{ load_verdict.stats }}"
      when: not ansible_check_mode

    # Do not reword the verdict line: docs/ci.md documents it for CI scripts.
    - name: Print the verdict
      ansible.builtin.debug:
        msg: "warren.load verdict: {{ load_verdict.stats.verdict }}"
      when: not ansible_check_mode

    - name: Skip the rest for a green run
      ansible.builtin.meta: end_role
      when: not load_verdict.fails

    - name: Check the verdict
      warren.load._call:
        call: _fail
        msg: "{{ load_verdict.reason }}"
        _summarised: "{{ load_verdict.summarised }}"
