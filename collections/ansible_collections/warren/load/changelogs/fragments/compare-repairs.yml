---
minor_changes:
  - A comparison fails if a known defect is back, and names those that were repaired. ``warren_load_fixed`` judges only its new side.
  - A comparison names the functions that became cheaper. A gain in a large cluster gives the verdict ``faster``.
