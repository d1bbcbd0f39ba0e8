---
minor_changes:
  - >-
    Errors in Warren's logs are no longer a warning if a step of the run, or a known defect that is not listed as fixed, explains them.
    The run's findings list them with that step or defect. Any other error is still a warning.
