---
minor_changes:
  - A load test needs about half as many tasks, and some tasks have new names.
  - "``make test-long PART=NAME`` runs one part of the long tests."
bugfixes:
  - A container that was placed just before its service was deleted, and that Warren then stopped, no longer counts as left behind.
