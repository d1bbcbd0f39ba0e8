---
bugfixes:
  - A failed write of a program, a state file or a fault record no longer leaves its temporary file behind.
