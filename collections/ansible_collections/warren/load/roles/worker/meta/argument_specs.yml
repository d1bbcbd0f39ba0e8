---
argument_specs:
  main:
    short_description: Start a real worker
    description:
      - Starts a real worker by running the program in C(warren_load_binary) with the command C(worker start) and the
        leader's address. The worker needs containerd and root.
    options:
      worker_cpu:
        description: Cores that the worker offers to the cluster.
        type: int
        default: 4
      worker_memory:
        description: Memory in GB that the worker offers to the cluster.
        type: int
        default: 8
  stopped:
    short_description: Stop the worker
    description:
      - Stops the worker.
    options: {}
