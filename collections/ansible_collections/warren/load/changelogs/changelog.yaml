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
  0.3.0:
    changes:
      bugfixes:
        - A capacity search that a cap stopped below its target is ``inconclusive``.
        - A failed call no longer counts as a response time, and a value that was
          not measured is no longer shown as 0.
        - A p95 or p99 with too few samples is judged and shown as the maximum.
        - An inventory variable that cannot be resolved no longer stops a run that
          does not need it.
        - Comparisons no longer correct changes by the send lag, and ``history.yml``
          allows for correlation between neighboring runs.
        - The cleanup and the wait for containers end early if they cannot succeed.
        - '``cleanup.yml`` stops the profiler of a killed run without ``warren_load_binary``
          too.'
        - '``run_lock`` with ``state=absent`` refuses a lock that is in use in check
          mode too.'
        - '``sampler`` no longer mistakes a process that reused the pid of a load
          engine for that engine.'
      major_changes:
        - A run that misses an objective captures profiles and names Warren's function
          and line. Runs also measure the managers' disks and network.
        - As root in the sandbox, ``ab.yml`` runs both programs at once, for about
          5 minutes. A comparison exits with 2 if a new run crashed, lost a write
          or lacks evidence, or if a large loss is undecided.
        - Every scenario fails if containers are replaced or duplicated, a process
          crashes, a reply is wrong, a call is refused, or an acknowledged write has
          no effect. A Warren that passed before can therefore fail.
        - Scheduler latency is judged on the probe services. The burst of creates
          is reported as containers placed per second, and ``scheduler-burst.yml``
          still judges it.
      minor_changes:
        - The GitHub action ``.github/actions/load-test`` runs a load test or a comparison
          in one step.
        - The arguments ``base``, ``new``, ``run``, ``runs``, ``threshold`` and ``playbook``
          are no longer read from the inventory. Use ``-e``.
        - The defaults for managers, ports and address ranges adapt to the program
          and the machine.
        - With ``profile=true``, real workers get a CPU profile too, so a comparison
          can name a worker's function.
        - The report times every RPC. Slow RPCs, and goroutines, files or memory that
          keep rising, are findings.
        - '``history.yml`` begins with the state of the newest runs. With ``-e gate=true``,
          it fails if they failed or got worse.'
        - '``hosts-up.yml`` warns of a size that Warren cannot hold, and logs in to
          the first cloud host before it creates the others. ``warren_load_all_regions``
          is now true by default.'
      release_summary: Every scale runs on Warren v1.6.0 with its defaults. A run
        passes only if the cluster behaved throughout, a failed run names its cause,
        and ``ab.yml`` compares two builds side by side. To upgrade, let running tests
        finish, install this version, and run ``cleanup.yml`` if a run was interrupted.
        Then repeat your stored baselines, because the measuring method is now 3.
        ``docs/compatibility.md`` has the details.
      security_fixes:
        - '``ab.yml`` and ``repeat.yml`` no longer write the environment and the ``-e``
          options, which can hold secrets, to a temporary file.'
    fragments:
      - 0.3.0.yml
    release_date: '2026-12-28'
