---
bugfixes:
  - A containerd that hangs for 30 s counts as silent.
  - Shims that containerd has forgotten are counted and killed, with their processes.
  - A container that was listed just before it started no longer counts as dead.
