---
bugfixes:
  - The creates of ``worker-loss.yml`` and ``leader-loss.yml`` outlast the fault at every size. With one service, the fault follows its create.
  - A ``warren_load_create_rate``, ``warren_load_create_deadline`` or ``warren_load_fault_count`` that does not fit the fault is refused at the start.
  - A ``warren_load_fault_after`` of 0 is no longer taken for the default. An early fault on a worker waits until a container is placed.
  - >-
    A disk of the generator or the controller that has no blocks or inodes left ends the run within seconds, as ``invalid``.
    A run reserves 16 MB in Ansible's local temporary folder, so that it can still stop its nodes.
