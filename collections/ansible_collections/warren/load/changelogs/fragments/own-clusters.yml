---
minor_changes:
  - The inventory ``local`` tests a Warren that runs on this machine.
  - The plan says if a host's memory, disk or limits cannot be checked, and warns if the containers would use up root's inotify instances.
bugfixes:
  - A manager may be listed by any name or address at which it answers.
  - A host with a hybrid manager, or with a worker outside the group ``workers``, gets the memory check, the objectives on containers and the cleanup.
  - The memory check works under any inventory name, and ``--check`` exits with 2 if the load does not fit a running cluster.
  - If ``warren_load_binary`` is a script, the Warren that it starts is measured and signalled.
  - A process's ``match`` that the user sets takes precedence over ``api_addresses`` again.
