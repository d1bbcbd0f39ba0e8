---
minor_changes:
  - >-
    qualify.yml - The first row is ``Cluster start``. If the first cluster does not come up, no other part runs.
bugfixes:
  - >-
    If a node that the run started does not start, join or answer a valid call, the verdict is ``fail`` instead of ``error``, and the run writes its
    results. It stays ``error`` if your settings, machine or network can be the cause, and is ``invalid`` after a timeout on an overloaded host.
