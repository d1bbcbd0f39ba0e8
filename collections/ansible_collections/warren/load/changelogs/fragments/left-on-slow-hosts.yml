---
bugfixes:
  - containers - on a slow host, containers that Warren is still removing are no longer reported as left behind.
