---
minor_changes:
  - A real worker that is listed with other CPUs or memory than it was started with fails ``wrong-replies``. So does a hybrid node with another role.
bugfixes:
  - A build that rewords its errors, log lines or start-up messages gets the same verdict.
  - Containers whose records went back to ``pending`` are no longer said to have ended. ``invariants.containers_lapsed`` counts them.
  - A wrong reply shows up to four differing fields, and calls a missing message missing.
  - A pass with a delayed generator reads ``PASS (latencies may be overstated)``.
  - Masking leaves the run's own paths whole, and also an error that follows the word "secret" or "token".
