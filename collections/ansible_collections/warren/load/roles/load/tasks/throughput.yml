---
# The guide's API Throughput Test, in place of latency; its closed loops are the module's defaults.
- name: Measure throughput
  warren.load.throughput:
    run_id: "{{ load_run_id }}"
    work_dir: "{{ load_work_dir }}"
    deadline: "{{ load_throughput_deadline }}"
    methods: "{{ load_cluster.latency_methods }}"
    seconds: "{{ load_cluster.latency_seconds }}"
    arrivals: "{{ load_cluster.latency_arrivals }}"
    calibration: "{{ load_cluster.latency_calibration }}"
    warm_up: "{{ load_cluster.latency_warm_up }}"
    seed: "{{ load_cluster.seed if load_cluster.seed is not none else omit }}"
    give_up: "{{ load_cluster.give_up }}"
    window: "{{ load_cluster.latency_window }}"
    clock_factor: "{{ load_cluster.clock_factor if load_cluster.simulated else 1 }}"
    watch_containers: "{{ load_containers_real }}"
    shares_host_with: "{{ [\"the managers\"] if \"shared-host\" in load_marks else [] }}"
  register: load_throughput
  vars:
    load_phase: throughput
    ansible_python_interpreter: "{{ load_cluster.python }}"
