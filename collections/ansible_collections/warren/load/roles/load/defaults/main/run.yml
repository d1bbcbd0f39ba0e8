---
# Set warren_load_*, not these.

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

load_cluster: "{{ lookup('warren.load.cluster') }}"
# The generator's variables.
load_run: "{{ hostvars[load_cluster.generator] }}"
# The hosts whose samplers this host starts. In a play over all hosts, each starts its own.
load_watches: "{{ load_samplers_on }}"
# The environment of the user's own services. Reports hide these values like those of secret variables.
load_kinds_secrets: "{{ load_cluster.kinds_secrets if query('ansible.builtin.varnames', '^(warren_load_)?services_file$') or not load_scenario else [] }}"
