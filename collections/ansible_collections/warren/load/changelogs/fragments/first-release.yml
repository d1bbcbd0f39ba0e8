---
release_summary: >-
  The first release. warren.load brings up a Warren cluster, loads it, and judges it by Warren's published targets. It has load, throughput, soak, leak, fault,
  scaling and rolling update scenarios, runs your own, and reports to the terminal, HTML, Markdown and JUnit. Hosts can be a local sandbox, network namespaces,
  Lima VMs, AWS, Hetzner or Google Cloud. ``docs/compatibility.md`` has the steps for upgrading from commits 2c78807 and 7f81323.
major_changes:
  - >-
    Runs now judge reads during creates and deletes, check the content of replies, and sample the scheduler with up to 40 probe services. A Warren that passed
    before can fail. ``warren_load_probe_services=0`` disables the probes.
  - A run exits with code 2 if an objective that applies to it gets no evidence.
  - The terminal shows a summary. ``-v``, ``report.txt`` and ``report.html`` have the detail. The charts need the Python package plotly on the controller.
minor_changes:
  - Results have the managers' CPU time and allocated bytes per call in ``measurements.cost``.
  - Results have the settings that differ from their defaults in ``run.settings``, and digests of the files that shape the load in ``run.digests``.
  - "``ab.yml`` tells whether one build of Warren is slower than another, and with ``profile=true`` in which functions. It needs ansible-runner."
  - "``repeat.yml`` gives run-to-run intervals. ``compare.yml`` also tests two sets of runs, and names every setting that differs."
  - "``history.yml`` charts like runs over time, finds change points, and exports the runs as Go benchmark text, OpenMetrics and CSV."
deprecated_features:
  - latency, throughput - ``arrivals=uniform`` is deprecated. Use ``constant``.
  - throughput - ``planned_calls`` is deprecated. Use ``seconds``.
  - simulator_archive - ``mode`` is deprecated. Use ``ansible.builtin.file``.
  - The callback name ``quiet`` is deprecated. Use ``warren.load.quiet``.
  - The Python module ``plugin_utils.own_host`` is deprecated. Derive action plugins from Ansible's ``ActionBase``.
security_fixes:
  - >-
    In 2c78807, other local users could run code as the user of a test through ``/var/tmp/warren-load``, the ``netns`` inventory, or the simulator's Raft port.
    Upgrade, then restart running sandboxes with ``cluster-down.yml``.
  - Results from 2c78807 can contain secrets. ``report.yml`` and ``compare.yml`` mask them in their output, but the stored ``results.json`` is unchanged.
