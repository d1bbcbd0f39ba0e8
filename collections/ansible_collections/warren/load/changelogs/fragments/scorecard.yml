---
minor_changes:
  - The scorecard shows the parts' warnings about Warren. Its JUnit cases have their part's time.
  - A missed limit that comes from the timers of v1.6.0 says how to change it.
bugfixes:
  - A power cut fails a build that acknowledged a create which is in none of its files.
  - >-
    On the scorecard, a known defect excuses a miss only up to the amount that it explains, and never missing evidence. ``early-stops`` no longer
    excuses ``containers-stopped``.
  - A follower that answered at the start and is dead at the end keeps ``managers-agree`` from passing.
  - Goroutines, open files and heap are waived only if a process did not report them before the load.
  - >-
    ``qualify.yml`` stays green with an advisory objective, and recognises ``manager-outage`` if only most of the containers ended. It does not call
    a build sound after one part, nor pass an outage that is shorter than the build's timer.
  - Under systemd, a manager that the fault ``restart`` or ``power_loss`` starts again in the sandbox keeps running.
  - The fault ``power_loss`` no longer depends on how ``cp`` copies sparse files.
