---
minor_changes:
  - Real workers join at the pace that the manager can take, and the playbook prints how long the joins took.
  - A load test runs two commands on a running worker's host before the load, and two after it.
  - quiet callback - hosts that changed the same thing, or failed for the same reason, share a line.
    So do hosts with equal counts in a recap of more than ten hosts.
bugfixes:
  - A worker that is unreachable, cannot install its runtime or cannot join now counts towards ``warren_load_missing_workers``, instead of failing the playbook.
  - A run now fails if Warren loses a worker, even one without containers (objective ``workers-kept``).
