---
# The trials come before the cluster's own start: see module_utils/node/processes/start_trials.py.
description: starts a manager whose election is held back
settings: {workers: 1, services: 1, replicas: 1, probe_services: 0}
steps:
  - phase: create
