---
bugfixes:
  - A lock on the first manager keeps other controllers out while Warren starts or is down.
  - A lock on a remote generator names the controller, and ends at once when that controller finds its owner dead.
