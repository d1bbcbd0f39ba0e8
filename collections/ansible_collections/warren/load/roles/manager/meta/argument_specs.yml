---
argument_specs:
  main:
    short_description: Start the managers
    description:
      - Starts each manager that does not run, the first with C(cluster init), the others with C(manager join).
      - The settings determine the program, ports, dialect and certificates; see role P(warren.load.cluster#role).
    options:
      manager_for_run:
        description: Set to V(yes) if the manager is started only for one run, which stops it when it ends.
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
