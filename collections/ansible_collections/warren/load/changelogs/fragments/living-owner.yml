---
bugfixes:
  - A lock is no longer taken from a living owner in another time zone or PID namespace.
