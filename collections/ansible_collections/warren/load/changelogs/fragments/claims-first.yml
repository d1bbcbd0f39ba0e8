---
bugfixes:
  - Runs, cleanup and cluster-down read the claims before they touch the hosts, and a claim with wild numbers no longer crashes them.
