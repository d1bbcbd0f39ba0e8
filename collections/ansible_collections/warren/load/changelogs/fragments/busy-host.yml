---
bugfixes:
  - The scorecard no longer starves the Warren that it judges. Its parts start one after the other, and ``services`` has 40 workers.
  - A busy host excuses any lateness that it can explain, such as a queue at the scheduler or timeouts. No message says who took the CPU.
