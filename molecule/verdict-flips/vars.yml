---
# Of the scenario itself; every run has ports of its own.
warren_load_port_base: 21600

# All runs are small ones on a fast clock, with the guide's limits but for one.
verdict_flips_few:
  warren_load_services: 20
  warren_load_clock_factor: 5
  warren_load_latency_calls: 400
  warren_load_latency_rate: 100
  warren_load_cleanup_deadline: 20
  warren_load_objectives_file: "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/objectives.yaml"
# Whether memory grows takes 90 s of steady load to tell, and hardly any CPU: these two run beside the others.
verdict_flips_long:
  warren_load_latency_calls: 1000
  warren_load_latency_rate: 10
  _load_shortest_trend: 90  # the simulator has no collector whose saw-tooth takes longer
# defect: what is seeded; missed: the objectives that are missed with it, and no others; with: what differs from the settings above.
# cause: what the verdict says in place of an objective's label.
verdict_flips:
  - {defect: "", port: 21600, missed: [], long: true}
  - {defect: leak=1, port: 21700, missed: [memory-bounded], long: true}
  - defect: slow-list=1500
    port: 21800
    missed:
      - api-latency-p50
      - api-latency-p99
      - list-average
      - reads-during-create-p50
      - reads-during-create-p99
      - reads-during-delete-p50
      - reads-during-delete-p99
  # A deleted canary is read back, and is still there.
  - {defect: lost-delete=1, port: 21800, missed: [no-leftover, writes-applied, wrong-replies], cause: deletes without effect}
  # The crash ends the run, so the later steps miss nothing.
  - {defect: crash=15, port: 21800, missed: [process-stability], cause: crashed during the run, with: {warren_load_managers: 3}}
  # Every 5 s: with the fast clock it would stand still for ever.
  - defect: freeze=1500
    port: 21800
    missed: [api-latency-p99, list-average]
    with: {warren_load_clock_factor: 1, warren_load_latency_calls: 600, warren_load_latency_rate: 50}
