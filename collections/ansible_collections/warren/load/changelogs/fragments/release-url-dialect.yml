---
minor_changes:
  - If ``warren_load_binary`` is a release URL of Warren v1.1 or later, the plan shows one manager even before the program is downloaded.
