---
bugfixes:
  - report - the tables mark a value that is only a lower bound, and no longer round a value to its limit.
