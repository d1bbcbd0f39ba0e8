---
minor_changes:
  - An objective's ``junit_name`` names its JUnit case, so that rewording its sentence does not rename the case.
  - Module ``simulator_archive`` - ``own_folder`` fails if the folder holds files that the collection did not put there.
deprecated_features:
  - Modules ``latency`` and ``throughput`` - ``arrivals=uniform`` is deprecated. Use ``constant``.
  - Module ``throughput`` - ``planned_calls`` is deprecated. Use ``seconds``.
  - Module ``simulator_archive`` - ``mode`` is deprecated. Use ``ansible.builtin.file``.
  - The callback name ``quiet`` is deprecated. Use ``warren.load.quiet``.
bugfixes:
  - Clusters and locks from before state folders had markers are recognised, also in the former default state folders.
  - Module ``simulator_archive`` writes into an existing folder of the user's again.
