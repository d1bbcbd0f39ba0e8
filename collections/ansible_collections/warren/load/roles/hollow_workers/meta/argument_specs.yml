---
argument_specs:
  main:
    short_description: Start the hollow workers
    description:
      - Starts one process with C(warren_load_workers) hollow workers and waits until all have registered.
      - If the inventory has a group C(hollow_workers), the workers are divided among the hosts of that group, and the role starts only this host's share.
    options:
      hollow_workers_for_run:
        description: Set to V(yes) if the workers are started for only one run. That run stops the workers when it ends.
        type: str
        default: ""
      hollow_workers_ready_timeout:
        description: >-
          Timeout for all hollow workers to register, in seconds or as a duration such as V(2m). By default 60 s plus 1
          s for each worker.
        type: raw
  host:
    short_description: Start a hollow worker on this host
    description:
      - Starts a hollow worker on this host, with the host's name and address.
    options: {}
  stopped:
    short_description: Stop the hollow workers
    description:
      - Stops the hollow workers.
    options:
      hollow_workers_keep_log:
        description: Whether to keep the log of the hollow workers.
        type: bool
        default: false
