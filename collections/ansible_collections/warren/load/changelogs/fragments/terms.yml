---
minor_changes:
  - Messages and docs use one meaning for each of four words. A fault's probes are now outage polls, the write audit is the write check, scaling
    services is resizing, and a cloud's capacity is its limits. Modules, settings, result keys and JUnit names are unchanged.
