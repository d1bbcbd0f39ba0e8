---
minor_changes:
  - A history keeps every write, shows the value that a create sent for a wrong field, and says when a worker's last heartbeat stood still.
  - A problem counts the same containers once, and its sentences say what was measured.
bugfixes:
  - The history of an unfinished step is no longer that of a healthy service whose container a later step killed.
