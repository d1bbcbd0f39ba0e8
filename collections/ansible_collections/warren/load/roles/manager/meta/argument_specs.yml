---
argument_specs:
  main:
    short_description: Start the managers
    description:
      - Starts each manager that is not running. The first manager is started with Warren's command C(cluster init), and
        the others with C(manager join).
      - The settings determine the program, ports, dialect and certificates; see role P(warren.load.cluster#role).
    options:
      manager_for_run:
        description: Set to V(yes) if the manager is started for only one run. That run stops the manager when it ends.
        type: str
        default: ""
  stopped:
    short_description: Stop the manager
    description:
      - Stops the manager.
    options:
      manager_keep_log:
        description: Whether to keep the log of a sandbox's manager when its directory is removed.
        type: bool
        default: false
