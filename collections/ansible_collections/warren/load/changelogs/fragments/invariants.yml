---
minor_changes:
  - Every scenario judges the new objectives ``containers-stable``, ``writes-applied`` and ``calls-refused``, and also ``wrong-replies`` and
    ``process-stability``.
  - The report times every RPC in one table. Slow RPCs, and goroutines, files or memory that keep rising, are findings.
  - Every run compares the replies of the Get RPCs with the lists, and fails if its deletes hang.
  - A run that wipes its own cluster no longer purges the container records (option ``discard`` of module ``cleanup``).
bugfixes:
  - A wrong reply keeps its measured latency, and counts in ``replies.wrong`` instead of ``error_count``. A failed call has no latency.
  - A p95 or p99 with too few samples is judged, labelled and shown as the maximum.
  - A capacity search that a cap stopped below its target is ``inconclusive``. A busy host no longer excuses wrong replies or refused calls in it.
  - A prediction's interval covers the sum of a linear and a quadratic cost.
  - The cleanup and the wait for containers end early once they are hopeless.
  - Outside the sandbox, ``cleanup.yml`` stops the managers only after it has cleaned the cluster.
  - A user's task that times out leaves no process, and a user's measurement may be negative.
