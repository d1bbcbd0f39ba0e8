---
bugfixes:
  - diagnose accepts Warren's embedded containerd, and finds orphans where nodes are not named after their hosts.
  - diagnose ignores log lines from before a process started, and shows the age of the others.
