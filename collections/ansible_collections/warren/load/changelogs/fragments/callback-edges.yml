---
bugfixes:
  - quiet callback - with ``-vvv``, the result of a retry no longer shows the secrets in the task's own variables.
  - junit callback - if the report fails before the run has a folder, a ``results.json`` in the current folder is no longer taken for the run's.
  - Wrapping text no longer hangs if a label is wider than the line.
