---
bugfixes:
  - A full disk excuses a crash only on its own host, and a worker's full disk excuses no failed calls. Such runs were
    ``invalid``, and now ``fail``. A disk counts as full if it was measured, and no longer if an error mentions it.
  - Foreign services that end a run no longer excuse a crash, a lost write or a wrong reply.
  - A slow disk or network is no longer blamed for a wrong count, or if Raft commits were fast.
  - A manager's CPU profile is no longer blamed for containers that the workers were slow to start.
  - A worker that crashes just after it registers is reported as one problem, and fails ``process-stability``.
  - The connection errors that an injected fault causes in Warren's logs are a note, and no longer a warning.
  - If the run's own processes used up the CPUs, the summary says that the host is too small.
