---
minor_changes:
  - diagnose and the findings of a run say which logs were read in systemd's journal.
