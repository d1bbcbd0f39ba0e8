---
minor_changes:
  - >-
    ``make test`` leaves the slow unit tests to ``make test-rest``; ``make unit`` still runs them all.
    The linters on other Pythons, and the whole unit suite on the oldest, are now in ``make test-long PART=pythons``.
