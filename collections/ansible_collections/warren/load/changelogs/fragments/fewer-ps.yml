---
bugfixes:
  - On macOS, starting, stopping and finding a program no longer runs ps once for every process of the machine.
