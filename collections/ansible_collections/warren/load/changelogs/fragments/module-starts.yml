---
minor_changes:
  - Modules start faster. On the controller and its namespace hosts, in Ansible's own Python, they run from the collection's files instead of being packed.
    Other hosts receive less code with ``host_info``, ``containers``, ``cluster_info`` and several other modules.
