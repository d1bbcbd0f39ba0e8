---
argument_specs:
  main:
    short_description: Install the simulator
    description:
      - Puts the simulator, which is also the program of the hollow workers, into the cluster's directory.
    options: {}
