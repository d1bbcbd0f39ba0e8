---
ancestor: null
releases:
  0.2.0:
    changes:
      deprecated_features:
        - The Python module ``plugin_utils.own_host`` is deprecated. Derive action
          plugins from Ansible's ``ActionBase``.
        - The callback name ``quiet`` is deprecated. Use ``warren.load.quiet``.
        - latency, throughput - ``arrivals=uniform`` is deprecated. Use ``constant``.
        - simulator_archive - ``mode`` is deprecated. Use ``ansible.builtin.file``.
        - throughput - ``planned_calls`` is deprecated. Use ``seconds``.
      major_changes:
        - A run exits with code 2 if an objective that applies to it gets no evidence.
        - All hosts in the group ``generators`` share the planned calls. The total
          load stays the same.
        - Runs judge reads during creates and deletes, check the content of replies,
          and sample the scheduler with probe services. A Warren that passed before
          can therefore fail. ``warren_load_probe_services=0`` disables the probes.
        - The terminal shows a summary. ``-v``, ``report.txt`` and ``report.html``
          have the details. The charts need the Python package plotly on the controller.
      minor_changes:
        - Hollow workers can be spread over the hosts in the group ``hollow_workers``.
        - '``ab.yml`` tells whether one build of Warren is slower than another, and
          ``repeat.yml`` gives run-to-run intervals. Both need ansible-runner.'
        - '``capacity.yml`` finds the most services, replicas, nodes or calls that
          a cluster holds, and what gives out first.'
        - '``history.yml`` charts runs over time, finds change points, and exports
          Go benchmark text, OpenMetrics and CSV.'
      release_summary: The first numbered release. warren.load starts a Warren cluster,
        applies load, and judges the results against Warren's published targets. It
        has load, throughput, soak, leak, fault, scaling and rolling update scenarios,
        and runs your own. It compares two builds, finds the capacity of a cluster,
        and reports to the terminal, HTML, Markdown and JUnit. Hosts can be a local
        sandbox, network namespaces, Lima VMs, AWS, Hetzner or Google Cloud. To upgrade
        from commit 2c78807 or 7f81323, let running tests finish, install this version,
        and run ``cleanup.yml`` if a run was interrupted. ``docs/compatibility.md``
        has the details.
      security_fixes:
        - In commit 2c78807, other local users could run code as the user of a test
          through ``/var/tmp/warren-load``, the ``netns`` inventory, or the simulator's
          Raft port. Upgrade, then stop running sandboxes with ``cluster-down.yml``.
        - Results written by commit 2c78807 can contain secrets. ``report.yml`` and
          ``compare.yml`` mask them in their output, but do not change ``results.json``.
    fragments:
      - first-release.yml
    modules:
      - description: Find the largest load that a cluster holds.
        name: capacity
        namespace: ''
      - description: Chart load test results over time and find change points.
        name: history
        namespace: ''
      - description: Update the image of a run's services and measure their availability.
        name: rolling_update
        namespace: ''
      - description: Scale the services of a run and time their convergence.
        name: scale
        namespace: ''
    release_date: '2026-12-26'
