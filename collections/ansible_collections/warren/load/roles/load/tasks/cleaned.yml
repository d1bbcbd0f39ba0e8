---
- name: Clean up after the load
  module_defaults: {group/warren.load.load: "{{ load_cluster.connection }}"}
  when:
    - load_planned.plan is defined
    - not ansible_check_mode
    - not load_cluster.keep
    # ab.yml and repeat.yml set this for a sandbox that ends with the run.
    - not load_discards_cluster | default(false)
  block:
    - name: Remove what this run created
      ansible.builtin.import_tasks: cleanup.yml
  rescue:
    - name: Remember the error of the cleanup
      ansible.builtin.include_tasks: remember.yml

- name: Release the claim on the cluster
  warren.load.cleanup:
    run_id: "{{ load_run_id }}"
    claim_only: true
    losses_judged: "{{ load_audit_writes.measurements is defined }}"
    tell_containers: "{{ load_containers_real }}"
    work_dir: "{{ load_work_dir }}"
    deadline: 30
  register: load_released
  changed_when: false
  failed_when: false
  module_defaults: {group/warren.load.load: "{{ load_cluster.connection }}"}
  vars:
    ansible_python_interpreter: "{{ load_cluster.python }}"
  # Cleanup has done so where it ran, and a cluster that was made for the run ends with it.
  when:
    - load_preflight.leader is defined
    - load_cleanup.measurements is not defined
    - not ansible_check_mode
    - not load_cluster.ours or load_cluster.keep
