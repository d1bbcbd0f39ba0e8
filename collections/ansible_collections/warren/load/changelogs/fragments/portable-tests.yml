---
bugfixes:
  - Makefile - with macOS's make 3.81, ``make`` now stops after saying that it found no suitable Python.
  - tests - ``make test`` no longer fails on Python 3.11 to 3.13, or for lack of ``prctl`` and ``/proc`` on macOS. Tests that need Linux are skipped there.
minor_changes:
  - Makefile - ``make test-pythons`` runs lint and sanity on the oldest and the newest supported Python, and pylint on those in between.
