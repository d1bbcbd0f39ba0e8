---
# sudo .venv/bin/ansible-playbook playbooks/scenario.yml -e scenario_file=examples/restart.yml \
#   -e warren_load_binary=bin/warren -e warren_load_fixed=manager-restart
description: Does restoring a snapshot at the start harm the leader's state? The snapshot's content is not checked.
steps:
  - phase: create
  - phase: await
  # Warren v1.6.0 takes a snapshot once its log has 8192 new entries. These writes get there as fast as its disk allows.
  - {phase: latency, with: {latency_methods: UpdateService, latency_calls: 9000, latency_concurrency: 4, latency_seconds: 300, probe_services: 0}}
  # Each manager checks that number every 2 to 4 minutes.
  - {phase: hold, with: {hold: 240}}
  - {phase: faults, with: {fault_target: leader, fault: restart}}
  - phase: audit_writes
