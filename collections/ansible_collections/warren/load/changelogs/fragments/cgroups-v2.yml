---
bugfixes:
  - Real workers start in the sandbox and on ``inventories/netns`` with cgroups v2, and where the root file system is an overlay.
  - The limits of an SSH login no longer count against the memory for a worker's containers.
  - A trial container that fails for an unknown reason makes the run ``invalid``, instead of leaving the worker untested on a green scorecard.
