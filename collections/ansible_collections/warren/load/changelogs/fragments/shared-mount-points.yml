---
bugfixes:
  - The end of a run with real workers no longer removes ``/var/lib/containerd`` from under another such run.
