---
argument_specs:
  main:
    short_description: Install the simulator
    description:
      - Copies the simulator, which also runs the hollow workers, to the cluster's directory.
    options: {}
