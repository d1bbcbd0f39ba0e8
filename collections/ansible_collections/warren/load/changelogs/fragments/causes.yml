---
minor_changes:
  - A run that misses an objective, or whose deletes or wait for containers stall, captures CPU, heap and goroutine profiles, and the summary names Warren's function and line. See ``measurements.sites``.
  - Runs measure each manager's disk and the round trips between managers, and name a slow disk or network as a cause.
  - The summary leads with the best-supported cause, lists its consequences in one line, and gives at most three next steps.
  - Scheduler latency is judged on the probe services. The load's burst is reported as containers placed per second, and ``scheduler-burst.yml`` still judges it.
  - With ``profile=true``, managers also get a CPU profile under steady load.
  - await_containers - gives up early if the containers are too slow to run by the deadline, unless workers may still be pulling an image.
  - sampler - new options ``memory_limits`` and ``peers``, and new results ``sites``, ``capture_errors``, ``rows[].disk`` and ``rows[].round_trips``.
  - Modules that run a phase have the new option ``limits``, with which role ``load`` tells them when to ask for profiles.
