---
# Set warren_load_*, not these. plugins/plugin_utils/scenario/run_state.py derives what lookup _run returns.

# A built-in scenario (files/scenarios). If it is empty, warren_load_scenario_file names the scenario.
load_scenario: load
load_built_in_objectives: "{{ role_path }}/files/objectives.yml"
# Seconds without a running container after which the workers' hosts are asked why.
load_ask_after: 15
# Seconds of steady load that a memory trend needs. In less time Go may not have collected its garbage twice.
load_shortest_trend: 300
# Seconds between two renewals of a fault.
load_fault_renewal: 8
# The timeout for pulling one image, in seconds.
load_pull_patience: 600
# A worker sees within 3 s that a container is to stop, gives it 10 s, and deletes it. A clock factor does not make containerd faster.
load_stop_time: 15

# The cluster and the scenario
load_cluster: "{{ lookup('warren.load.cluster') }}"
load_scenario_read: "{{ lookup('warren.load._run', 'scenario') }}"
load_sizes: "{{ lookup('warren.load._run', 'sizes') }}"
load_objectives: "{{ lookup('warren.load._run', 'objectives') }}"
load_objectives_file: "{{ load_cluster.objectives_file or load_built_in_objectives }}"
load_objective_changes: "{{ lookup('warren.load._run', 'objective_changes') }}"
load_marks: "{{ lookup('warren.load._run', 'marks') }}"
# The environment of the user's own services. Reports hide these values like those of secret variables.
load_kinds_secrets: "{{ load_cluster.kinds_secrets if query('ansible.builtin.varnames', '^(warren_load_)?services_file$') or not load_scenario else [] }}"
# Of a cluster that is only an address, assume that its workers run containers.
load_containers_real: "{{ load_cluster.container_hosts | length > 0 or 'hollow' not in load_marks }}"
load_hollow: "{{ load_cluster.generator in load_cluster.fleets }}"
load_fault: "{{ lookup('warren.load._run', 'fault') }}"

# Folders
load_work_dir: "{{ load_cluster.dir }}/runs/{{ load_run_id }}"
load_hollow_dir: "{{ load_cluster.dir }}/hollow-workers"
load_hollow_file: "{{ load_hollow_dir }}/stats.json"
load_profiles_dir: "{{ load_cluster.results_dir }}/{{ load_run.load_run_id }}/profiles"

# Sizes and times. A deadline applies to the steps that neither repeat nor have settings of their own.
load_most_containers: "{{ load_sizes.records }}"
load_hold_seconds: "{{ load_sizes.hold }}"
load_latency_deadline: "{{ lookup('warren.load._run', 'deadlines').latency }}"
load_throughput_deadline: "{{ lookup('warren.load._run', 'deadlines').throughput }}"
load_hold_deadline: "{{ lookup('warren.load._run', 'deadlines').hold }}"
load_settle_deadline: "{{ lookup('warren.load._run', 'deadlines').settle }}"
load_cleanup_deadline: "{{ lookup('warren.load._run', 'cleanup_deadline') }}"
load_lock_silence: "{{ lookup('warren.load._run', 'lock_silence') }}"
load_lock_expiry: "{{ lookup('warren.load._run', 'lock_expiry') }}"
load_profile_interval: "{{ lookup('warren.load._run', 'profile_interval') }}"
load_sample_interval: "{{ lookup('warren.load._run', 'sample_interval') }}"

# The hosts. The generator speaks for the managers in the sandbox, and if only an address is known.
load_run: "{{ hostvars[load_cluster.generator] }}"
load_resources_here: "{{ load_cluster.sandbox or load_cluster.endpoint != '' }}"
load_host_names: >-
  {{ ([load_cluster.generator] + ([] if load_resources_here else load_cluster.manager_hosts + load_cluster.worker_hosts)) | unique }}
load_kind: >-
  {{ 'generator' if inventory_hostname == load_cluster.generator else ('worker' if inventory_hostname in load_cluster.worker_hosts else 'manager') }}
load_samplers_on: "{{ lookup('warren.load._run', 'samplers_on') }}"
# The hosts whose samplers this host starts: all, or in a play over the hosts only its own.
load_watches: "{{ load_samplers_on }}"
load_tested: "{{ lookup('warren.load._run', 'tested') }}"
load_program: >-
  {{ {'name': 'simulator' if 'simulator' in load_marks else load_cluster.program, 'simulator': 'simulator' in load_marks,
      'path': none, 'sha256': none, 'version': none} | combine(load_tested.program) }}
# A host that playbooks/_steps.yml brings back continues after the task that failed.
load_was_dropped: "{{ lookup('warren.load._run', 'was_dropped') }}"

# Faults
load_fault_rows: []
load_fault_done: "{{ load_fault != {} and load_run.load_companions | default(false) }}"
load_fault_refusals: "{{ lookup('warren.load._run', 'fault_refusals') }}"
load_fault_refused: "{{ load_fault_refusals | first | default('') }}"
load_restore_trouble: >-
  {{ groups['all'] | map('extract', hostvars) | selectattr('bring_up_trouble', 'defined') | map(attribute='bring_up_trouble') | first | default('') }}

# The results
load_results: "{{ lookup('warren.load._run', 'results') }}"
load_outcome: "{{ lookup('warren.load._run', 'outcome') }}"
load_measurements: "{{ load_outcome.measurements }}"
load_leaks: "{{ load_measurements.leaks | default({}) }}"
load_findings: "{{ lookup('warren.load._run', 'findings') }}"
load_resumed_notes: "{{ lookup('warren.load._run', 'resumed_notes') }}"

# The role no longer reads these. They stay for playbooks that do.
load_rounds: "{{ load_sizes.rounds }}"
load_settle_seconds: "{{ load_cluster.settle / load_cluster.rounds }}"
load_fault_deadline: "{{ lookup('warren.load._run', 'deadlines').faults }}"
load_pull_seconds: "{{ lookup('warren.load._run', 'pull_seconds') }}"
load_reporting: "{{ lookup('warren.load._run', 'reporting') }}"
load_watched_rows: "{{ lookup('warren.load._run', 'watched_rows') }}"
load_seen_rows: "{{ lookup('warren.load._run', 'seen_rows') }}"
load_removed_rows: "{{ lookup('warren.load._run', 'removed_rows') }}"
load_hollow_stats: "{{ lookup('warren.load._run', 'hollow_stats') }}"
load_span: "{{ lookup('warren.load._run', 'span') }}"
load_told: "{{ lookup('warren.load._run', 'resources') }}"
load_killed: "{{ lookup('warren.load._run', 'killed') }}"
load_fault_notes: "{{ lookup('warren.load._run', 'fault_notes') }}"
load_lives: "{{ load_measurements.containers | default({}) }}"
load_probed: "{{ load_results.probe }}"
load_recovered: "{{ load_results.recovery }}"
load_fault_told: "{{ load_measurements | dict2items | selectattr('key', 'in', ['faults', 'failover', 'loss']) | items2dict }}"
load_fault_measured: "{{ {'measurements': load_measurements.faults} if load_measurements.faults.count | default(0) else {} }}"
