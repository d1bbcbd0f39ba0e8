---
# A worker stays connected to one manager, and only the leader accepts heartbeats, so workers are restarted when the leader changes.
- name: Find the leader
  warren.load.cluster_info:
    wait_for: {leader: true}
    timeout: 30
  module_defaults: {group/warren.load.load: "{{ hollow_workers_cluster.connection }}"}
  register: hollow_workers_info
  check_mode: false
  run_once: true
  delegate_to: "{{ hollow_workers_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ hollow_workers_cluster.python }}"
  when:
    - hollow_workers_cluster.hollow_workers | int > 0
    - hollow_workers_cluster.managers | length > 1
    - not hollow_workers_cluster.sandbox or hollow_workers_cluster.running_managers | length > 0

- name: Prepare a host that does not see the generator's files
  ansible.builtin.include_tasks: prepare_remote_host.yml
  when: hollow_workers_remote and hollow_workers_cluster.fleet.count > 0

# Stop the hollow workers of a host that no longer gets any, because their node ids now belong to other hosts.
- name: Stop the fleet of a host without a share
  ansible.builtin.include_tasks: stopped.yml
  when: hollow_workers_cluster.hollow_workers | int > 0 and hollow_workers_cluster.fleet.count == 0

- name: Start the hollow workers
  warren.load._call:
    call: _process
    name: "{{ hollow_workers_cluster.fleet.name }}"
    argv: "{{ hollow_workers_argv }}"
    # Restart the hollow workers if the cluster was recreated, because they are not registered with the new cluster.
    identity: "{{ hollow_workers_identity }}"
    chdir: "{{ hollow_workers_dir }}"
    files: "{{ hollow_workers_files }}"
    pid_file: "{{ hollow_workers_dir }}/pid.json"
    log_file: "{{ hollow_workers_dir }}/log"
    labels:
      workers: "{{ hollow_workers_cluster.hollow_workers }}"
      heartbeats: "{{ hollow_workers_cluster.heartbeats }}"
      hollow_fixed: "{{ hollow_workers_cluster.fixed | default([]) | join(',') }}"
      run: "{{ hollow_workers_for_run }}"
    on_change: restart
    # Keep the `run` label, so that a worker that was running before a load test is not stopped after the test.
    kept_labels: [run]
    wipe: ["{{ hollow_workers_dir }}/stats.json", "{{ _hollow_workers_pem }}"]
    unused: ["{{ _hollow_workers_pem }}"]
    unit: "{{ 'warren-load-%s-%s' | format(hollow_workers_cluster.name, hollow_workers_cluster.fleet.name) if hollow_workers_remote else omit }}"
    ready_pattern: Hollow workers are running
    ready_timeout: "{{ hollow_workers_ready_timeout | warren.load._seconds('hollow_workers_ready_timeout') }}"
  register: hollow_workers_start
  when:
    - hollow_workers_cluster.fleet.count > 0
    - hollow_workers_cluster.workers_apart | length == 0

- name: Skip the rest if the workers share a process
  ansible.builtin.meta: end_role
  when: hollow_workers_cluster.workers_apart | length == 0

- name: Start hollow workers in separate processes
  ansible.builtin.include_tasks: start_one_process_each.yml
