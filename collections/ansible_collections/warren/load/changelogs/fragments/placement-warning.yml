---
minor_changes:
  - >-
    The plan of a run with two or more real workers warns that the defect ``placement`` will put all containers on one worker, and gives the command
    that spreads them.
