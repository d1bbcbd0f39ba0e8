---
minor_changes:
  - "``history.yml`` begins with the state of the newest runs, and with ``-e gate=true`` fails if they failed or got worse."
  - The nightly example workflow keeps its results from night to night, and uses that gate.
  - Comparisons, histories and exports include the capacity, every judged objective, and values that are zero or negative.
  - Comparisons no longer correct changes by the send lag, and say when hollow workers kept changed worker code from running.
  - The arguments ``base``, ``new``, ``run``, ``runs``, ``threshold`` and ``playbook`` are no longer taken from the inventory. Use ``-e``.
bugfixes:
  - A comparison exits with 2 if a new run crashed, lost a write, broke off or lacks evidence, or if a large loss is undecided.
  - The verdict ``faster`` needs evidence on every primary measurement.
  - "``ab.yml`` and ``repeat.yml`` name the error that ended a run."
  - Copied and renamed run folders no longer count twice or in the wrong order.
  - Small differences in a host's memory or patch level no longer split a comparison or a history.
  - "``history.yml`` allows for correlation between neighboring runs, which caused false change points."
