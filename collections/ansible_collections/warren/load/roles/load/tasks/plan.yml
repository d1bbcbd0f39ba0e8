---
- name: Plan the run
  warren.load.plan:
    run_id: "{{ load_run_id }}"
    work_dir: "{{ load_work_dir }}"
    results_dir: "{{ load_cluster.results_dir }}"
    settings: "{{ load_checked.settings | default(omit) }}"
    digests: "{{ load_checked.digests | default(omit) }}"
    cluster: "{{ load_cluster.name }}"
    scale: "{{ load_cluster.scale }}"
    services: "{{ load_cluster.services }}"
    replicas: "{{ load_cluster.replicas }}"
    containers: "{{ load_cluster.containers }}"
    image: "{{ load_cluster.image }}"
    kinds: "{{ load_cluster.kinds_shown }}"
    managers: "{{ load_preflight.voters | default(load_cluster.managers | map(attribute='name') | list) }}"
    workers: "{{ load_preflight.workers_ready | length if load_preflight.workers_ready is defined else load_cluster.hollow_workers }}"
    generator: "{{ inventory_hostname }}"
    generators: "{{ [inventory_hostname] + load_sharers | default([]) }}"
    marks: "{{ load_marks }}"
    dialect: "{{ load_preflight.dialect | default(load_cluster.dialect) }}"
    scenario: "{{ load_scenario_read.judge_as }}"
    name: "{{ load_scenario_read.name }}"
    steps: "{{ load_scenario_read.steps }}"
    create_rate: "{{ load_cluster.create_rate }}"
    create_concurrency: "{{ load_cluster.create_concurrency }}"
    await_deadline: "{{ load_cluster.await_deadline }}"
    latency_methods: "{{ load_cluster.latency_methods }}"
    latency_concurrency: "{{ load_cluster.latency_concurrency }}"
    latency_calls: "{{ load_cluster.latency_calls }}"
    latency_rate: "{{ load_cluster.latency_rate }}"
    latency_arrivals: "{{ load_cluster.latency_arrivals }}"
    latency_calibration: "{{ load_cluster.latency_calibration }}"
    probe_services: "{{ load_cluster.probe_services if load_cluster.probe_services is number else omit }}"
    latency_warm_up: "{{ load_cluster.latency_warm_up }}"
    latency_window: "{{ load_cluster.latency_window }}"
    hold: "{{ load_cluster.hold }}"
    churn: "{{ load_cluster.churn }}"
    churn_interval: "{{ load_cluster.churn_interval }}"
    churn_purge: "{{ load_cluster.churn_purge }}"
    settle: "{{ load_cluster.settle }}"
    rounds: "{{ load_cluster.rounds }}"
    clock_factor: "{{ load_cluster.clock_factor }}"
    real_workers: "{{ load_containers_real }}"
    image_at_hand: "{{ load_at_hand | select('false') | list | length == 0 if load_at_hand | length > 0 else omit }}"
    heartbeats: "{{ load_cluster.heartbeats }}"
    costs: "{{ load_cluster.costs if 'simulator' in load_marks else 'real' }}"
    objectives: "{{ load_objectives }}"
    objective_changes: "{{ load_objective_changes }}"
    memory: "{{ load_preflight.memory | default({}) }}"
    fault: "{{ load_fault }}"
    keep: "{{ load_cluster.keep }}"
    profiles: >-
      {{ {} if not load_cluster.profile or load_profiled_kinds | length == 0 else
         {'managers': load_profiled_kinds | select('equalto', 'manager') | length, 'workers': load_profiled_kinds | select('equalto', 'worker') | length,
          'seconds': load_cluster.profile_seconds, 'interval': load_profile_interval | float} }}
    notes: >-
      {{ load_cluster['_notes'] | default([]) + load_resumed_notes + load_preflight.findings | default([])
         + ([load_cluster.profile_note] if load_cluster.profile and load_cluster.profile_note != '' else [])
         + (['A run would be refused now: ' ~ load_preflight.msg] if load_preflight.msg is defined else []) }}
  register: load_planned
  # Reports are made of what it returns, also where ANSIBLE_NO_LOG hides the rest: it holds no secrets.
  no_log: false
  vars:
    load_phase: plan
    load_at_hand: >-
      {{ load_samplers_on | map('extract', hostvars, 'load_watched') | map('default', {}) | map(attribute='results', default=[]) | flatten(levels=1)
         | selectattr('image_at_hand', 'defined') | map(attribute='image_at_hand') | reject('none') | list }}
    load_profiled_kinds: "{{ load_cluster.profilers | map(attribute='processes') | flatten | map(attribute='kind') | list }}"
