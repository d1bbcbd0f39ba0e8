---
minor_changes:
  - capacity - the search doubles the size while latency, the scheduler, the heartbeats and the manager's CPU and memory all have room.
    Each size records its ``signs`` and its ``next_step``.
  - capacity - the result states the rate of calls at which the size holds, in its summary and as ``rate``.
