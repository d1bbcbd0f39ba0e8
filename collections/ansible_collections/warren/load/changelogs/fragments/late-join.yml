---
bugfixes:
  - cluster-up - a worker or manager whose join timed out on a slow manager is started again.
  - process - the last lines of a failed program no longer consist of its usage text.
