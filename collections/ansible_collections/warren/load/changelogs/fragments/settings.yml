---
minor_changes:
  - Every setting that is a time takes ``90s``, ``15m``, ``1h30m``, ``1.5h`` and ``500ms``. A bare number keeps its unit.
  - Playbooks warn about settings that they do not use, and about settings on hosts that do not read them.
bugfixes:
  - A setting with a missing or misspelt prefix, or with a value that ``-e`` cut short, is refused or named in a warning.
    ``-e binary=...`` used to test the simulator.
  - Misspelt and invalid settings in the variables of a group or a host are refused.
