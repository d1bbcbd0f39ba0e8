---
bugfixes:
  - The history of a miss quotes only errors that were logged in its own time, and none about another service or
    container. The sampler therefore records the size of each log as ``log_bytes`` in ``metrics.csv``.
