---
minor_changes:
  - >-
    A run that is interrupted (Ctrl-C, SIGTERM) or whose ``ansible-playbook`` is killed takes its engine with it within a second or two; the
    lease of 90 s is left for what kills both.
  - >-
    ``cleanup.yml`` also stops what a dead run had started for itself, its sandbox and its hollow workers, and stops and removes nothing while a
    run goes on.
  - >-
    Cleaning up goes on through an outage of the cluster until its deadline (``warren_load_cleanup_deadline``), and gives up when no manager has
    answered for 30 s.
  - A generator that cannot be reached any more fails the phase, and the run goes on to its results and its verdict.
  - The verdict of a run in which a phase failed is ``error``, unless an objective was missed.
  - What could not be written (a full disk) fails the phase, after the cluster was cleaned up.
  - Hollow workers that were made quiet for a cleanup speak again after 60 s, should the cleanup be killed.
  - The option ``only_labels`` of the module ``process`` has a program stopped only if it was started with these labels.
