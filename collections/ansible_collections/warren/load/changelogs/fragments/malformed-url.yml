---
bugfixes:
  - A malformed URL in ``warren_load_binary`` is reported in one sentence, without its password or query.
