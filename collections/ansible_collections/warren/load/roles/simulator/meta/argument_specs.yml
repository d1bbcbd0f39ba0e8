---
argument_specs:
  main:
    short_description: Install the simulator
    description:
      - Copies the simulator to the cluster's directory. The same program also runs the hollow workers.
    options: {}
