---
minor_changes:
  - >-
    The summary gives the CPU, writes, folder growth and log volume of the manager and of the largest real worker. A cost out of
    proportion to the load is a finding. Objectives and comparisons can use these costs.
  - Each read RPC is checked 30 times, and the state of nodes is checked against their heartbeats.
  - The plan warns of a disk that is too slow for the load's heartbeats.
bugfixes:
  - A full disk, or the exit of hollow workers, makes a run ``invalid``. It is no longer reported as a crash of Warren.
  - A busy host no longer excuses calls that sleep in Warren, so such runs now fail.
  - A stale list no longer counts as a failed delete, and a bystander is no longer named as the holder of a lock.
  - With ``profile=true``, a red run no longer loses a CPU profile.
  - Results of a run under ``sudo`` belong to the calling user.
