---
minor_changes:
  - hosts_up - on Lima and in network namespaces, too, the default is one manager host if ``warren_load_binary`` is Warren v1.1 or later.
  - From scale ``medium`` on, the sandbox of a real Warren defaults to one manager if the machine has fewer CPUs than managers, which would starve each other.
