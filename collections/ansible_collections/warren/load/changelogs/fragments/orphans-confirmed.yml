---
bugfixes:
  - cleanup no longer mistakes containers that started while it ran for orphans, and removes the late containers of a dead run.
