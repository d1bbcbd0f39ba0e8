---
- name: Write the results
  warren.load.report:
    results_dir: "{{ load_cluster.results_dir }}"
    work_dir: "{{ load_work_dir if load_planned.plan is defined else omit }}"
    run:
      id: "{{ load_run_id }}"
      cluster: "{{ load_cluster.name }}"
      scenario: "{{ load_scenario_read.name }}"
      scale: "{{ load_cluster.scale }}"
      services: "{{ load_sizes.services }}"
      replicas: "{{ load_cluster.replicas }}"
      containers: "{{ load_sizes.containers }}"
      image: "{{ load_cluster.image }}"
      dialect: "{{ load_preflight.dialect | default(load_cluster.dialect) }}"
      started: "{{ load_begun }}"
      finished: "{{ now(utc=true).isoformat() }}"
      fail_at: "{{ load_cluster.fail_at }}"
      seed: "{{ load_measurements.latency.seed | default(load_cluster.seed) }}"
      keep: "{{ load_cluster.keep }}"
      profiling: "{{ load_cluster.profile }}"
      settings: "{{ load_checked.settings | default(omit) }}"
      digests: "{{ load_checked.digests | default(omit) }}"
    measurements: "{{ load_measurements }}"
    audit: "{{ load_outcome.audit }}"
    judgement: "{{ load_judged }}"
    environment:
      program: "{{ load_program }}"
      hosts: "{{ load_tested.hosts }}"
      managers: "{{ load_preflight.managers | default([]) }}"
      security: "{{ load_preflight.security | default('') }}"
      workers_ready: "{{ load_preflight.workers_ready | default([]) | length }}"
      hollow_workers: "{{ load_cluster.hollow_workers | int + load_cluster.hollow_hosts | length }}"
      generator: "{{ inventory_hostname }}"
      generators: "{{ [inventory_hostname] + load_sharers if load_sharers | default([]) else omit }}"
      costs: "{{ load_cluster.costs if 'simulator' in load_marks else 'real' }}"
      clock_factor: "{{ load_cluster.clock_factor }}"
    marks: "{{ load_marks }}"
    phases: "{{ load_outcome.phases }}"
    plan: "{{ load_planned.plan | default({}) }}"
    records: "{{ lookup('warren.load._run', 'lanes').records }}"
    findings: "{{ load_findings }}"
  register: load_report
  # Reports are made of what it returns, also where ANSIBLE_NO_LOG hides the rest: it holds no secrets.
  no_log: false
  changed_when: false
  vars:
    load_phase: report
