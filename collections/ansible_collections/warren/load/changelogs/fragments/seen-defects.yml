---
minor_changes:
  - A run records each known defect as seen, absent or not tested, and fails if it sees one that ``warren_load_fixed`` lists.
bugfixes:
  - A default ``ab.yml`` makes at least 12 small rounds. With the 6 to 8 that fit on a slow machine, equal builds often ended in ``not enough runs``.
