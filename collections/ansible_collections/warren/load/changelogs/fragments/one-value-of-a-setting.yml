---
bugfixes:
  - The hosts of the sandbox share the value of a templated setting also if ``warren_load_sandbox`` is a template.
  - A setting that reads another one through ``hostvars`` or ``vars`` gets the run's value, and no longer evaluates its template again.
  - A setting that reads ``warren_load_services`` gets the value of ``-e services=...``, and likewise for the other short names.
  - Templates in ``warren_load_binary_sha256``, ``warren_load_node_address`` and ``warren_load_provider``, and those that a step beside another one
    reads, are evaluated only once.
  - The documentation of ``warren_load_fault_seconds`` gives its maximum, 3600 s.
