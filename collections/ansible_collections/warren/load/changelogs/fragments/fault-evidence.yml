---
minor_changes:
  - The new objective ``containers-stopped`` fails if a container that Warren retired still runs 30 s later, on a real or hollow worker.
    The cleanup waits for that time.
  - The summary always says what the faults did, and mentions a busy host only once.
bugfixes:
  - A run whose fault ended early or did not reach Warren is ``invalid``, unless an objective failed. Module ``fault`` returns the evidence.
  - If a fault cannot be undone, the steps stop at once and the verdict is ``error``, not ``fail``.
  - Fault ``packet_loss`` defaults to the interface that Warren uses instead of the default route's, and is refused where it would miss Warren.
  - Fault ``slow_disk`` throttles the disk of Warren's data folder, even if that is mounted separately.
  - With the repair ``rolling-update``, the simulator updates a global service one node after another.
