---
bugfixes:
  - Only Warren's known panic at start-up is retried, and ``measurements.manager_starts`` counts it. Any other crash at start-up fails a run or a comparison,
    and is reported with its stack.
