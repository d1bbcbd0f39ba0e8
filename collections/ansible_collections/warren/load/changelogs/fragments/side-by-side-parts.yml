---
minor_changes:
  - As root in the sandbox with hollow workers, ``qualify.yml`` runs the parts that mostly wait side by side.
bugfixes:
  - The plan's estimate covers the wait for stopped containers with hollow workers, and the end of a power cut.
