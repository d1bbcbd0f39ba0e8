---
minor_changes:
  - Playbooks use less CPU time. They poll local steps without a shell, keep the collection's bytecode, and start fewer processes.
bugfixes:
  - A step that lasts a week or more is no longer killed after an hour.
  - Without ``warren_load_binary``, ``cleanup.yml`` no longer fails for lack of containerd on a host that runs only a hollow worker.
