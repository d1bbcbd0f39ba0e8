---
bugfixes:
  - Starting or stopping a node no longer fails if another process on the host has a malformed ``WARREN_LOAD_PROCESS`` variable.
