---
minor_changes:
  - >-
    Records that cannot be parsed (``ctr`` output, metrics pages, profiles, logs, the process table, the sampler's files, the run's journal) are counted in
    ``unreadable`` and named in a finding. An objective that depends on them can fail but not pass.
  - Steal time on a manager's host counts as waiting for a CPU, so a time that misses its limit only because of it is ``invalid``.
bugfixes:
  - Containers that die are counted with containerd 1.7 and 2.x. Their exit events were dropped, and ``containers-died`` passed.
  - A ``journalctl`` that fails or times out is no longer taken for an empty log.
