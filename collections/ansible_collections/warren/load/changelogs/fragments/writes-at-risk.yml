---
minor_changes:
  - Around each fault on a manager, a run creates and deletes services without replicas through every manager. ``lost-writes`` covers them,
    also without an ``audit_writes`` step. A build that acknowledges writes before they are committed passed before, and now fails.
    A run in which no write was acknowledged in the last second before the fault no longer passes.
  - Every run that creates services, and each small round of ``ab.yml``, reads up to 200 creates back at once. A build that answers before it
    commits passed before, and now fails ``wrong-replies``.
  - These writes add to a manager's CPU time and disk writes, so ``run.method`` is now 5. Repeat older runs before you compare with them.
bugfixes:
  - audit_writes - a service that the run itself deleted no longer counts as lost.
