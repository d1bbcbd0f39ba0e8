---
minor_changes:
  - >-
    If containers fail to start, the summary begins with the number that started and the most frequent reasons in the
    logs of the workers and hybrid managers. If no log can be read, it says how to see one. ``results.json`` has these
    facts under ``measurements.failed_starts``.
bugfixes:
  - Containers that fail to start are no longer blamed on a waiting goroutine, the image's name or a slow scheduler.
  - >-
    The files and log lines of an embedded containerd no longer count as Warren's. The CPU and goroutines that a hybrid
    manager needs for its containers are no longer reported as waste or as a leak.
  - A hybrid manager's failed heartbeats and the memory of its containers are measured, like a worker's.
