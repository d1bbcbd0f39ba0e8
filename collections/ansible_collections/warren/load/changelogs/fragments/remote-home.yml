---
bugfixes:
  - A ``~`` in ``warren_load_state_dir`` is the home on each host, not that of the controller.
