---
bugfixes:
  - With ``commands`` listed as fixed, a run with real workers fails if containers lack the command or the environment of their service.
  - A run no longer calls ``forgotten-containers`` absent unless it has restarted a worker, which only that defect's reproducer does.
