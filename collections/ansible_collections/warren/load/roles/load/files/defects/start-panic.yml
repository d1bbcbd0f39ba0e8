---
# The trials come before the cluster's own start: see module_utils/node/processes/start_trials.py.
description: starts a manager again and again, each time with a late election
settings: {workers: 1, services: 1, replicas: 1, probe_services: 0}
steps:
  - phase: create
