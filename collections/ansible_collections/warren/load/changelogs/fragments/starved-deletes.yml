---
bugfixes:
  - Deletes that time out on a manager that is starved of CPU make a run ``invalid`` rather than ``fail``.
