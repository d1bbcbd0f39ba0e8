---
bugfixes:
  - A folder without a marker is no longer removed because of the names of its files.
