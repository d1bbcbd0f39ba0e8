---
minor_changes:
  - Peaks of CPU and goroutines name their phase and moment.
  - api-throughput stops its planned calls once the outcome is certain, as other load tests do.
  - compare notices runs with different services files.
  - Samples of the phases create and await are written while they come.
  - A warning says when hosts get libraries that were not checked by hash.
bugfixes:
  - Leaks and trends no longer pass when a process, a round or the end of the load was not seen.
  - A cache that fills no longer ends leak detection with exit code 2.
  - A stall that comes every 30 s is judged at scale small, too.
  - A slow creation rate fails even if the generator was busy in a later phase.
  - A busy host no longer excuses time that was spent waiting for Warren's timers.
  - Times of containers that never ran are shown as lower bounds.
  - Errors in a services file no longer quote its environment or command.
  - The wait for containers that keep failing ends early even if Warren deletes their records.
  - A container that starts just after its sibling died no longer counts as the replacement.
  - Calls that time out while other programs take a manager's CPU are invalid, not a failure.
  - A rate with a wide interval is no longer rounded to 0.
