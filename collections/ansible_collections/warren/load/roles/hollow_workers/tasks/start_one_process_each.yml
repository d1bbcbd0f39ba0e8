---
- name: Start a process for each hollow worker
  warren.load._call:
    call: _process
    name: "{{ item }}"
    argv: "{{ hollow_workers_apart_argv }}"
    identity: "{{ hollow_workers_identity }}"
    chdir: "{{ hollow_workers_cluster.dir }}/{{ item }}"
    pid_file: "{{ hollow_workers_cluster.dir }}/{{ item }}/pid.json"
    log_file: "{{ hollow_workers_cluster.dir }}/{{ item }}/log"
    labels:
      workers: "{{ hollow_workers_cluster.hollow_workers }}"
      heartbeats: "{{ hollow_workers_cluster.heartbeats }}"
      workers_apart: "yes"
      hollow_fixed: "{{ hollow_workers_cluster.fixed | default([]) | join(',') }}"
      run: "{{ hollow_workers_for_run }}"
    on_change: restart
    # Keep the `run` label, so that a worker that was running before a load test is not stopped after the test.
    kept_labels: [run]
    wipe: ["{{ hollow_workers_cluster.dir }}/{{ item }}/stats.json"]
    ready_pattern: Hollow workers are running
    ready_timeout: "{{ hollow_workers_ready_timeout | warren.load._seconds('hollow_workers_ready_timeout') }}"
  register: hollow_workers_start
  loop: "{{ hollow_workers_cluster.workers_apart }}"
