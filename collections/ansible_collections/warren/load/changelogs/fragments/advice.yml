---
minor_changes:
  - The advice of built-in objectives points to the run's own results. The general checklists are in ``docs/troubleshooting.md``.
  - A report mentions a defect of Warren v1.6.0 only if the run observed it, and links to the new page ``docs/known-defects.md``.
bugfixes:
  - Reports no longer print ``go tool pprof`` commands for a cluster that the run has removed.
