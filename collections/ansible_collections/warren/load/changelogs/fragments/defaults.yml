---
minor_changes:
  - The default number of managers is 1 if the program is Warren v1.1 or later, so every scale runs on it with no other setting.
  - The sandbox takes the next free ports if its default ports are in use, and network namespaces take the next free address range.
  - process - add the option ``compared_argv``.
  - A scenario gets a warning if the ``repeat`` of a group has no effect on a step with ``beside``.
bugfixes:
  - An inventory variable that has the name of a short setting, such as ``profile``, and that cannot be resolved no longer stops a run.
  - A low limit of open files no longer refuses concurrent creates or hollow workers, which share one connection.
  - Real workers can be started on a cluster that is older than its first join token, which expires after 24 hours.
  - A scenario file with too many steps is refused at once.
