---
breaking_changes:
  - On a cluster with services that no load test created, ``warren_load_allow_foreign`` allows only load. A run that
    would inject a fault, or restart a worker with another ``worker_cpu`` or ``worker_memory``, is refused. To accept
    that your containers may be stopped, add ``-e warren_load_fault_anyway=true``. Module ``fault_target`` needs
    ``anyway`` for the same.
  - The faults ``kill``, ``pause`` and ``slow_disk`` now hit nodes that you started, where they used to be refused.
    Nothing restarts such a node after a ``kill``, the default of ``worker-loss.yml``. For a fault that ends, add
    ``-e warren_load_fault=pause``.
bugfixes:
  - Network, clock and memory faults find a node that you started, also if the inventory does not have its node id.
    ``leader-loss.yml`` works with ``inventories/local``, and a cut on your own host is no longer said to prove nothing.
  - A run no longer removes a stopped container of a service that you created during the run with the run's image.
  - A run whose fault was never injected restarts no node.
