---
bugfixes:
  - sampler - the first line that Warren writes to systemd's journal during a run is counted, too.
