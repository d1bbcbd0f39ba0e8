---
- name: Check that the cluster is ready for a load test
  warren.load.preflight:
    run_id: "{{ load_run_id }}"
    lasts: "{{ load_lock_expiry }}"
    workers: "{{ [load_cluster.worker_hosts | length + load_cluster.hollow_workers | int, 1] | max }}"
    worker_names: "{{ load_cluster.worker_hosts }}"
    methods: "{{ lookup('warren.load._run', 'methods') }}"
    to_spare: "{{ load_cluster.workers_to_spare }}"
    hollow_prefix: "{{ load_cluster.hollow_prefix if load_cluster.hollow_workers | int > 0 else '' }}"
    listed: "{{ load_cluster.endpoint == '' }}"
    image: "{{ load_cluster.images | first }}"
    # The containers of a resumed run exist already.
    containers: "{{ 0 if load_cluster.resume else load_most_containers }}"
    hold: "{{ load_hold_seconds }}"
    container_memory: "{{ load_cluster.container_memory }}"
    hosts: "{{ load_tested.reports }}"
    allow_foreign: "{{ load_cluster.allow_foreign }}"
    pin_file: "{{ '' if ansible_check_mode else load_cluster.connection.pin_file }}"
  register: load_preflight
  # In check mode there need be no cluster: what was found wrong is shown with the plan.
  ignore_errors: "{{ ansible_check_mode }}"
  vars:
    load_phase: preflight
    ansible_python_interpreter: "{{ load_cluster.python }}"
