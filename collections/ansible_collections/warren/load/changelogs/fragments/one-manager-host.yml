---
minor_changes:
  - hosts_up - on Lima and in network namespaces, too, the default is one manager host if ``warren_load_binary`` is Warren v1.1 or later.
