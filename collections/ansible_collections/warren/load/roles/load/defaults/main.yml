---
# Everything about the cluster, derived from the public variables; see role cluster. Set warren_load_*, never this.
load_cluster: "{{ lookup('warren.load.cluster') }}"
# What the generator knows of the run, for the other hosts.
load_run: "{{ hostvars[load_cluster.generator] }}"
# The environment of the user's own services, so that reports hide these values as they do those of variables.
load_kinds_secrets: "{{ load_cluster.kinds_secrets if warren_load_services_file | default(services_file | default('')) else [] }}"
load_work_dir: "{{ load_cluster.dir }}/runs/{{ load_run_id }}"
load_hollow: "{{ load_cluster.hollow_workers | int > 0 and load_cluster.workers_apart | length == 0 }}"
load_hollow_dir: "{{ load_cluster.dir }}/hollow-workers"
# What the run is not made of; the report says so at the top and at every row it touches.
load_marks: >-
  {{ (['simulator'] if load_cluster.simulated else [])
     + (['hollow'] if load_cluster.hollow_workers > 0 or load_cluster.hollow_hosts | length > 0 else [])
     + (['shared-host'] if load_cluster.shares_host else []) }}
# Whether there are workers that run containers; of a cluster that is only an address nobody knows better.
load_containers_real: "{{ load_cluster.container_hosts | length > 0 or 'hollow' not in load_marks }}"
# Seconds without a container that runs, after which the workers' hosts are asked what keeps them.
load_ask_after: 15
load_built_in_objectives: "{{ role_path }}/files/objectives.yml"
load_objectives_file: "{{ load_cluster.objectives_file or load_built_in_objectives }}"
load_objectives: "{{ lookup('ansible.builtin.file', load_built_in_objectives) | from_yaml }}"
# The user's own over them.
load_objective_changes: >-
  {{ lookup('ansible.builtin.file', load_cluster.objectives_file) | from_yaml if load_cluster.objectives_file != '' else none }}
# What this run is: one of the scenarios of plugins/module_utils/scenarios.py, each a sequence of phases between plan and cleanup.
load_scenario: load
load_latency_deadline: "{{ 60 + 2 * load_cluster.latency_seconds + load_cluster.latency_warm_up }}"
load_throughput_deadline: "{{ 320 + 2 * (load_cluster.latency_seconds + load_cluster.latency_warm_up) }}"
# In less time Go may not have collected its garbage twice, and what looks like growth is the saw-tooth of its heap.
load_shortest_trend: 300
load_hold_seconds: "{{ load_cluster.hold if load_scenario == 'soak' else 0 }}"
load_cleanup_deadline: "{{ load_cluster.cleanup_deadline + (load_most_containers | int - load_cluster.services * load_cluster.replicas) / 5 }}"
# Containers of deleted services go on running, until they are purged.
load_most_containers: >-
  {{ load_cluster.replicas
     * (load_cluster.services * load_rounds | int
        + (load_cluster.replaced if load_scenario == 'soak' and not load_cluster.churn_purge else 0)) }}
# A churn that has begun is brought to its end, which takes two ticks of the reconciler and the deletes.
load_hold_deadline: "{{ load_cluster.hold + 180 }}"
# What is left of each round is looked at after an equal part of the time.
load_settle_seconds: "{{ load_cluster.settle / load_cluster.rounds }}"
load_settle_deadline: "{{ load_settle_seconds | float + load_cluster.cleanup_deadline }}"
load_rounds: "{{ load_cluster.rounds if load_scenario == 'leak-detection' else 1 }}"
# Of a run with a fault: what the hosts that do their part beside the load (companions.yml) did and saw.
load_fault_rows: []
load_fault_renewal: 8
load_fault_deadline: "{{ (load_cluster.fault.span if load_cluster.fault else 0) | float + load_cluster.await_deadline }}"
load_fault_done: "{{ groups['warren_load_companions'] | default([]) | length > 0 and not ansible_check_mode }}"
load_fault_refused: "{{ (load_fault_refusals + ['']) | first if load_cluster.fault else '' }}"
load_fault_refusals: >-
  {{ groups['all'] | map('extract', hostvars) | selectattr('load_fault_asked', 'defined') | map(attribute='load_fault_asked')
     | map(attribute='results', default=[]) | flatten(levels=1) | selectattr('reason', 'defined') | map(attribute='reason') | select | list }}
# The processes that were killed, and what became of them.
load_killed: >-
  {{ (hostvars['faults'] | default({})).load_fault_rows | default([]) | selectattr('kind', 'equalto', 'kill') | map(attribute='target') | list }}
load_restore_trouble: >-
  {{ groups['all'] | map('extract', hostvars) | selectattr('bring_up_trouble', 'defined') | map(attribute='bring_up_trouble') | first | default('') }}
load_fault_notes: >-
  {{ (['The workers were restarted to connect them to the current leader.']
      if load_restores | default(false) and load_cluster.fault.role != 'worker' and load_restore_trouble == '' else []) if load_killed | length == 0
     else [load_killed | join(' and ') ~ ' could not be brought back: ' ~ load_restore_trouble
           ~ ' Run playbook cluster-up with -e wipe=true.'] if load_restores | default(false) and load_restore_trouble
     else [load_killed | join(' and ') ~ (' runs' if load_killed | length == 1 else ' run') ~ ' again'
           ~ (', joined again with a clean directory under the old name' if load_cluster.fault.role != 'worker' else '')
           ~ ', and all workers are connected to the current leader.']
          if load_restores | default(false)
     else [load_killed | join(' and ') ~ (' was' if load_killed | length == 1 else ' were')
           ~ (' not brought back, as the cluster was made for this run and ends with it.' if load_cluster.ours
              else ' not brought back, as the cluster is not ours: start it again as you did, a manager with a clean directory.')] }}
load_probed: "{{ (hostvars['probes'] | default({})).load_probe | default({}) }}"
load_recovered: "{{ (hostvars['recovery'] | default({})).load_recovery | default({}) }}"
load_fault_told: >-
  {{ (hostvars['faults'] | default({})).load_fault_rows | default([])
     | warren.load.failover(probe=load_probed.measurements | default(none), hosts=load_tested.hosts, generator=load_cluster.generator,
                            recovery=load_recovered.measurements | default(none), role=load_cluster.fault.role | default('')) }}
load_fault_measured: "{{ {'measurements': load_fault_told.faults} if load_cluster.fault and load_fault_told.faults.count > 0 else {} }}"
load_pull_patience: 600
# Seconds that pulling takes at most before the load: on so many hosts at a time as Ansible asks, one image after another.
load_pull_seconds: >-
  {{ load_pull_patience * load_cluster.images | length * (load_cluster.container_hosts | length / ansible_forks) | round(0, 'ceil')
     if load_cluster.pull_before else 0 }}
# Nothing of the run's own goes on meanwhile that would tell others that it lives.
load_lock_silence: "{{ 600 + load_pull_seconds | float }}"
load_lock_expiry: >-
  {{ (load_cluster.create_deadline + load_cluster.await_deadline) * load_rounds | int + load_cleanup_deadline | float
     + (load_throughput_deadline if load_scenario == 'api-throughput' else load_latency_deadline) | float
     + (load_hold_deadline | float if load_scenario == 'soak' else 0)
     + (load_settle_deadline | float * load_cluster.rounds if load_scenario == 'leak-detection' else 0)
     + load_pull_seconds | float + 600 }}
load_profile_interval: "{{ load_cluster.hold_profile_interval if load_scenario == 'soak' else load_cluster.profile_interval }}"
# Each second; in a load that is held for more than two hours more seldom, so that no series grows without end.
load_sample_interval: "{{ [1, load_cluster.hold / 7200] | max | round(1) if load_scenario == 'soak' else 1 }}"
# Whether the managers' processes are on the generator: in the sandbox, or where only an address is known.
load_resources_here: "{{ load_cluster.sandbox or load_cluster.endpoint != '' }}"
# What the phases returned, of several rounds that of all. A phase that was not reached has nothing here.
load_results:
  preflight: "{{ load_preflight | default({}) }}"
  create: "{{ load_creates | warren.load.over_rounds or load_create }}"
  await: "{{ load_awaits | warren.load.over_rounds or load_await }}"
  hold: "{{ load_hold }}"
  settle: "{{ load_settles | warren.load.over_rounds }}"
  latency: "{{ load_latency }}"
  throughput: "{{ load_throughput }}"
  probe: "{{ load_probed }}"
  faults: "{{ load_fault_measured }}"
  recovery: "{{ load_recovered }}"
  audit_writes: "{{ load_audit_writes }}"
  # A load that is kept is looked at once more when the cluster is given up.
  cleanup: "{{ load_released if (load_released | default({})).stopped | default(none) else load_cleanup }}"
load_outcome: "{{ load_results | warren.load.outcome(scenario=load_scenario, broken=load_broken, resources=load_told, hollow=load_hollow_stats) }}"
load_measurements: >-
  {{ load_outcome.measurements | combine(load_fault_told if load_cluster.fault else {})
     | combine({'profiles': load_profiles.profiles} if load_profiles.profiles | default({}) else {})
     | combine({'leaks': load_leaks} if load_leaks else {})
     | combine({'containers': load_lives} if load_lives else {}) }}
load_leaks: >-
  {{ load_settles | default([]) | selectattr('measurements', 'defined') | map(attribute='measurements')
     | warren.load.leaks(load_footprints | default([]), goroutine_stacks=(load_profiles | default({})).goroutine_stacks | default([])) }}
load_profiles_dir: "{{ load_cluster.results_dir }}/{{ load_run.load_run_id }}/profiles"
load_resumed_notes: >-
  {{ ['The run was killed after ' ~ load_resumed.phases | list | last ~ ', and went on at ' ~ load_begun[:19]
      ~ ' UTC: what hosts and processes used was seen only from then on.'] if (load_resumed | default({})).phases is defined else [] }}
load_findings: >-
  {{ load_resumed_notes + load_preflight.findings | default([]) + ([load_lock.note] if load_lock.note | default('') else []) + load_outcome.problems
     + ([load_profiles.msg] if load_profiles.msg | default('') else [])
     + (load_fault_notes if load_cluster.fault else []) }}
# What became of the containers on the hosts. A load that stays was given up, and not cleaned up.
load_lives: >-
  {{ load_seen_rows | warren.load.container_lives(load_cleanup.containers | default((load_released | default({})).containers) | default({}),
                                                  load_outcome.measurements, removed=load_removed_rows, hollow='hollow' in load_marks,
                                                  clocks=load_tested.hosts, generator=load_cluster.generator, workers=load_cluster.container_hosts) }}
load_removed_rows: >-
  {{ load_reporting | map('extract', hostvars, 'load_removed_containers') | map('default', {}) | map(attribute='results', default=[])
     | flatten(levels=1) }}
# A worker sees within 3 s that a container is to stop, gives it 10 s, and deletes it. A clock factor does not make containerd faster.
load_stop_time: 15
load_told: >-
  {{ (load_watched_rows | rejectattr('pid', 'defined') | list + load_seen_rows)
     | warren.load.resources(managers=load_cluster.managers | length, load=load_span) }}
# From the first create to the first delete, or as far as is known.
load_span: >-
  {{ [(load_results.create.measurements | default({})).first_sent | default(none),
      (load_results.cleanup.measurements | default({})).first_delete | default(none)] }}
load_samplers_on: "{{ (load_cluster.samplers | map(attribute='host') | list + [load_cluster.generator]) | unique }}"
# Of a run that was refused before its load, what the hosts saw tells nothing.
load_reporting: "{{ load_samplers_on if (load_planned | default({})).plan is defined else [] }}"
load_watched_rows: >-
  {{ load_reporting | map('extract', hostvars, 'load_watched') | map('default', {}) | map(attribute='results', default=[]) | flatten(levels=1)
     | rejectattr('skipped', 'defined') | list }}
load_seen_rows: >-
  {{ load_reporting | map('extract', hostvars, 'load_seen') | map('default', {}) | map(attribute='results', default=[]) | flatten(levels=1)
     | rejectattr('skipped', 'defined') | list }}
# The hosts whose samplers this host starts: all, or in a play over the hosts its own alone.
load_watches: "{{ load_samplers_on }}"
load_hollow_file: "{{ load_hollow_dir }}/stats.json"
# Of a run that did not come so far, the file is another one's.
load_hollow_stats: >-
  {{ lookup('ansible.builtin.file', load_hollow_file) | from_json
     if load_hollow and load_cluster.local and load_watched_rows | length > 0 and load_hollow_file is file else {} }}
# What the hosts of the test said of themselves, see tasks/hosts.yml. Where the managers are on the generator, or only an address is known, it
# speaks for all.
load_host_names: >-
  {{ ([load_cluster.generator] + ([] if load_resources_here else load_cluster.manager_hosts + load_cluster.worker_hosts)) | unique }}
load_tested: >-
  {{ dict(load_host_names | zip(load_host_names | map('extract', hostvars, 'load_host') | map('default', {}))) | warren.load.tested_hosts }}
load_kind: >-
  {{ 'generator' if inventory_hostname == load_cluster.generator else ('worker' if inventory_hostname in load_cluster.worker_hosts else 'manager') }}
# The program that the managers run.
load_program: >-
  {{ {'name': 'simulator' if 'simulator' in load_marks else load_cluster.program, 'simulator': 'simulator' in load_marks,
      'path': none, 'sha256': none, 'version': none} | combine(load_tested.program) }}
