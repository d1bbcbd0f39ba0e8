---
# What the controller alone can refuse, before anything is touched.
- name: Check the scenario
  warren.load._scenario:
  register: load_checked

- name: Check the results folder and the objectives
  warren.load.beforehand:
    results_dir: "{{ load_cluster.results_dir }}"
    state_dir: "{{ load_cluster.state_dir if load_cluster.local else omit }}"
    objectives_file: "{{ load_objectives_file }}"
    services: "{{ load_sizes.services }}"
    replicas: "{{ load_cluster.replicas }}"
    calls: "{{ load_sizes.calls }}"
    hold: "{{ load_hold_seconds }}"
    churn: "{{ load_cluster.churn }}"
    churn_interval: "{{ load_cluster.churn_interval }}"
    processes: "{{ load_cluster.samplers | map(attribute='processes') | flatten(levels=1) | length + 1 }}"
    profiled: "{{ load_cluster.profilers | map(attribute='processes') | flatten(levels=1) | length if load_cluster.profile else 0 }}"
    managers_here: "{{ load_cluster.managers | length if load_cluster.sandbox and not load_cluster.simulated else 0 }}"
    containers: "{{ load_most_containers }}"
