---
- name: Release the cluster
  when: load_lock.owner is defined and load_lock.note is defined
  block:
    - name: Unlock the first manager
      ansible.builtin.import_role:
        name: warren.load.cluster
        tasks_from: manager_lock
        rolespec_validate: false
      vars:
        cluster_locking: {state: absent, run_id: "{{ load_run_id }}"}

    - name: Remove the lock of this run
      warren.load.run_lock:
        path: "{{ load_cluster.lock_file }}"
        run_id: "{{ load_run_id }}"
        state: absent
      changed_when: false
      vars:
        load_phase: lock
  rescue:
    - name: Remember why the lock is still there
      ansible.builtin.include_tasks: remember.yml

- name: Add late errors to the results
  when: not ansible_check_mode and load_late | length > 0
  vars:
    load_late: >-
      {{ ({'take-down': load_take_down_trouble} if load_take_down_trouble | default('') else {})
         | combine({'lock': load_broken.lock} if load_broken.lock is defined else {}) }}
  block:
    - name: Remember the late errors
      ansible.builtin.set_fact:
        load_trouble: "{{ load_trouble or load_late.values() | first }}"
        load_broken: "{{ load_broken | combine(load_late) }}"
    - name: Write the results again
      ansible.builtin.include_tasks: report.yml
      when: load_report.results_path is defined

# For those who read no XML: docs/ci.md.
- name: Publish the verdict
  when: not ansible_check_mode
  vars:
    load_verdict: "{{ load_report.verdict | default('error') }}"
  block:
    - name: Pass the verdict to ansible-runner and AWX
      ansible.builtin.set_stats:
        aggregate: false
        data:
          warren_load:
            verdict: "{{ load_verdict }}"
            green: "{{ load_report.green | default(false) }}"
            run_id: "{{ load_run_id }}"
            results: "{{ load_report.results_path | default('') }}"
    - name: Print the verdict
      ansible.builtin.debug:
        msg: "warren.load verdict: {{ load_verdict }}"

- name: Check the verdict
  warren.load._fail:
    msg: "{{ load_trouble or load_report.summary | default(load_judged.msg | default('The run ended without a verdict.')) }}"
  # In check mode there is none, only what is wrong already.
  when: load_trouble != '' if ansible_check_mode else not load_report.green | default(false)
