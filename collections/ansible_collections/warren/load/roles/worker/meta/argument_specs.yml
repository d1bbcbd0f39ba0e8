---
argument_specs:
  main:
    short_description: Start a real worker
    description:
      - Runs C(worker start) of the program in C(warren_load_binary), with the leader's address. It needs containerd and
        root.
    options:
      worker_cpu:
        description: Cores that the worker offers.
        type: int
        default: 4
      worker_memory:
        description: Memory in GB that the worker offers.
        type: int
        default: 8
  stopped:
    short_description: Stop the worker
    description:
      - Stops the worker.
    options: {}
