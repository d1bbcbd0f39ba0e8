---
bugfixes:
  - process - a program that is still computing gets more time to become ready. On slow hosts, Warren was ended while it created its CA.
