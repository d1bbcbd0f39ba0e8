---
minor_changes:
  - >-
    After Ctrl-C, a load test and ``cluster_up`` say what keeps running, and print the command that stops it.
bugfixes:
  - >-
    Playbook ``cluster_down`` stops the image registry, containerd and all workers without the settings that started them.
  - >-
    Playbook ``cleanup`` succeeds if the managers that a run started have stopped. It stops a run's image registry, and needs no
    ``warren_load_binary`` to stop its nodes.
  - >-
    A refused SSH key no longer gets the advice to run ``cleanup`` with the same key.
  - >-
    A host whose name has dots keeps it in findings about profiles.
  - >-
    The short plan shows how much memory the workers' machine has.
