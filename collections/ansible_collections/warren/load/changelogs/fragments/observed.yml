---
minor_changes:
  - A rolling update gives the images of the image archive a new tag by default.
  - The summary says whose worker the hollow workers imitate, and findings report what that causes as theirs.
  - The cleanup, settle and churn count in ``fates`` what became of the records of deleted services. A record that
    Warren only marked for shutdown no longer counts in ``containers_removed_by_warren``.
bugfixes:
  - Records that Warren has marked for shutdown are no longer reported as left behind before it had time to remove them.
  - Findings, the diagnosis and the stages of a container's start no longer assume defects or timers of v1.6.0.
  - Heartbeat errors are also counted if a worker's log words them differently.
  - The advice for an inconclusive leak names ``warren_load_rounds``.
