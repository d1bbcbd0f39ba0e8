---
minor_changes:
  - A run skips its later steps once a manager has failed to restart, and skips the cleanup of its own sandbox if faults have left no manager.
