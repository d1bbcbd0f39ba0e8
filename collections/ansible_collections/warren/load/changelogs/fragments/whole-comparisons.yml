---
minor_changes:
  - The ``threshold`` of a comparison also takes a tolerance for single measurements, as in ``5,delete-p50:20``. A red
    summary prints the value that would pass.
  - The large clusters of ``ab.yml`` also run if the new build is slower in the small ones. The summary shows gains
    beside losses, and says why large clusters did not run.
  - The example workflow for pull requests passes the input ``fixed`` to both of its jobs.
bugfixes:
  - A comparison no longer blames a slower RPC on the work of the scheduler or of another RPC, or on a function that
    takes several times as long as the RPC lost.
