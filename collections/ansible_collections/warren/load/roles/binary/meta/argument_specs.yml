---
argument_specs:
  main:
    short_description: Install the Warren program on a host
    description:
      - Finds or downloads the program that C(warren_load_binary) names, and copies it to the host unless an identical
        one is there.
      - Sets the fact C(binary_program), a dictionary with the keys C(path), C(sha256), C(dialect), C(flags) and
        C(version).
    options:
      binary_folder:
        description: >-
          The cluster's folder on the host. The node will run in this folder, which is created if it is missing.
        type: path
      binary_pid_file:
        description: The pid file of the node. If it is set, C(binary_found.running) says whether the node is running.
        type: path
