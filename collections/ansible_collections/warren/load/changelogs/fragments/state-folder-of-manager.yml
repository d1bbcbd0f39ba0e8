---
bugfixes:
  - Real workers of Warren v1.1 and later join when ``warren_load_state_dir`` is set.
