---
minor_changes:
  - >-
    The fault ``restart`` kills a manager, and starts it again on its data. It needs ``manager-restart`` in ``warren_load_fixed``, and tests that defect.
    The objectives ``restart-state`` and ``restart-time`` judge it, and ``examples/restart.yml`` first waits for a snapshot. Other runs keep their verdicts.
