---
bugfixes:
  - >-
    ``cleanup.yml``, ``cluster-down.yml`` and ``hosts-down.yml`` refuse only a wrong value of a setting that says what to remove, or a
    misspelling of one with its prefix. Any other variable gets at most a warning, and the build need no longer exist.
  - >-
    ``cleanup.yml`` removes the state folders, networks, control groups and temporary files of a killed scorecard, comparison or capacity search.
    It leaves those of a series that still runs.
  - A run that fails while it starts its nodes stops them, also on a full disk or with ``warren_load_keep``. If it cannot, it names them, with the command.
  - A node that is not ready in time because its disk is full no longer fails the build.
  - A ``cluster-up.yml`` that fails half-way names the nodes that run, and the command that stops them.
