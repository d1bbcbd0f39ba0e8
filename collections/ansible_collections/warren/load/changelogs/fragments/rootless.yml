---
bugfixes:
  - Root of a user namespace keeps its state in its home folder. It tried ``/var/lib/warren-load``, and the run was refused.
