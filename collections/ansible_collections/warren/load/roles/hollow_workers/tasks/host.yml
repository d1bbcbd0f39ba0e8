---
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
  when: hollow_workers_cluster.managers | length > 1

- name: Prepare a host that does not see the generator's files
  ansible.builtin.include_tasks: prepare_remote_host.yml
  when: not hollow_workers_here

- name: Start the hollow worker of this host
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    argv: "{{ hollow_workers_host_argv }}"
    # Restart the hollow workers if the cluster was recreated, because they are not registered with the new cluster.
    identity: "{{ hollow_workers_identity }}"
    chdir: "{{ hollow_workers_cluster.worker_dir }}"
    files: "{{ hollow_workers_host_files }}"
    pid_file: "{{ hollow_workers_cluster.worker_dir }}/pid.json"
    log_file: "{{ hollow_workers_cluster.worker_dir }}/log"
    labels:
      role: hollow-worker
      run: "{{ hollow_workers_for_run }}"
      manager: "{{ hollow_workers_leader.api_address }}"
      flags: "{{ hollow_workers_cluster['_flags'].hollow | join(' ') }}"
      simulator: "{{ lookup('warren.load._run', 'simulator_checksum') }}"
    on_change: restart
    # Keep the `run` label, so that a worker that was running before a load test is not stopped after the test.
    kept_labels: [run]
    wipe: ["{{ hollow_workers_cluster.worker_dir }}/stats.json", "{{ _hollow_workers_host_pem }}"]
    unused: ["{{ _hollow_workers_host_pem }}"]
    unit: "warren-load-{{ hollow_workers_cluster.name }}-{{ hollow_workers_cluster.worker_dir | basename }}"
    ready_pattern: Hollow workers are running
    ready_timeout: 120
  register: hollow_workers_host_start
