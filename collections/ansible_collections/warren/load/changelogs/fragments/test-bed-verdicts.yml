---
minor_changes:
  - >-
    A progress line names a worker as soon as Warren lists it as down.
bugfixes:
  - >-
    A run that loses a host, which neither Ansible nor Warren reaches any more, is ``invalid`` instead of ``fail`` or ``error``, whatever
    ``warren_load_missing_workers`` allows. It still fails if Warren exhausted the host's memory, or if the loss does not explain a miss.
  - >-
    On a steadily starved host, a p99 of up to three times its limit is ``invalid`` instead of ``fail``, unless the manager was idle.
  - >-
    The ``junit.xml`` of a green run has no failure or error. A host that the run did without is a skipped case.
  - >-
    Playbooks ``cluster_up``, ``cluster_down`` and ``cleanup`` no longer replace the last run's ``junit.xml`` with an error.
