---
bugfixes:
  - Fault runs use all login variables and settings of a remote generator, also where it does not become root.
