---
minor_changes:
  - A run records each known defect as seen, absent or not tested, and fails if it sees one that ``warren_load_fixed`` lists.
