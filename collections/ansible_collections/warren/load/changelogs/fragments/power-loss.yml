---
minor_changes:
  - The fault ``power_loss`` takes from the sandbox's only manager all that it has not synced to its disk, and fails a build
    that loses an acknowledged write. It needs Linux, root and a loop device. No other run changes its verdict.
