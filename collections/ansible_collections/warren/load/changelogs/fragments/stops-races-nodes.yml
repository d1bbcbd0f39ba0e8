---
bugfixes:
  - A run fails the new objective ``clean-stop`` if a manager or worker panics when the run stops it, or must be killed
    after 30 s. So does a round of ``ab.yml``.
  - "``lost-updates`` is absent only after races of ``UpdateService``, ``UpdateServiceImage`` and ``DeleteService`` in
    every pairing. A scorecard sends those, and so does a run with hollow workers that lists the defect as fixed."
  - Nodes are read back, so a build that drops a field of a registration fails ``wrong-replies``.
