---
# The embedded sandbox: simulated managers on loopback. How many of them a run uses is up to its scale; the workers are hollow ones, a number
# (warren_load_workers) and no hosts.
managers:
  hosts:
    manager-[1:5]:
workers:
  hosts: {}
generators:
  hosts:
    localhost:
