---
minor_changes:
  - >-
    qualify.yml - One cause fails one row. A row whose misses another red row explains is not tested, and names that row. The verdict names rows by
    their labels.
  - >-
    qualify.yml - The leak row is judged by the objectives ``kept-goroutines`` and ``kept-files``, which an objectives file can relax. A large rise
    that is not steady is not tested, instead of passed.
