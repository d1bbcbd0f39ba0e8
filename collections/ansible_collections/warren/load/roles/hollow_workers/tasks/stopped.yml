---
- name: Stop the hollow workers
  warren.load._call:
    call: _process
    name: "{{ item }}"
    state: stopped
    pid_file: "{{ hollow_workers_cluster.dir }}/{{ item }}/pid.json"
    only_labels: "{{ hollow_workers_stop_only }}"
    wipe: ["{{ hollow_workers_cluster.dir }}/{{ item }}{{ '/' ~ hollow_workers_cluster['_issued_name'] if hollow_workers_keep_log | default(false) else '' }}"]
  register: hollow_workers_stop
  loop: >-
    {{ ((hollow_workers_cluster.workers_apart or [hollow_workers_cluster.fleet.name])
        + hollow_workers_cluster.running | selectattr('labels.workers', 'defined') | map(attribute='node') | list
        + hollow_workers_cluster.lost_nodes | difference(groups['managers'] | default([]))) | unique }}
