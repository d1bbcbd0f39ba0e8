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
        and run ``cleanup.yml`` if a run was interrupted. Once your old clusters are
        down, delete the ``venv-*`` folders in ``/var/tmp/warren-load`` on the hosts,
        and in root's ``~/.local/state/warren-load``.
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
        - The report times every RPC. Slow RPCs, and goroutines, files or memory that
          keep rising, are findings.
        - With ``profile=true``, real workers get a CPU profile too, so a comparison
          can name a worker's function.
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
        If you keep AWS clusters of one name in several regions, set ``warren_load_all_regions=false``.
        Otherwise ``hosts-up.yml`` and ``hosts-down.yml`` fail.
      security_fixes:
        - '``ab.yml`` and ``repeat.yml`` no longer write the environment and the ``-e``
          options, which can hold secrets, to a temporary file.'
    fragments:
      - 0.3.0.yml
    release_date: '2026-12-28'
  0.4.0:
    changes:
      breaking_changes:
        - Comparisons now also fail for slower creates, updates, deletes, reads or
          heartbeats, and for more CPU on real workers. The history gate stays red
          until you ``accept`` the level.
        - Runs now fail for wrong replies that were too rare to be seen. Each read
          RPC is checked 30 times, and the state of nodes against their heartbeats.
        - Runs now fail if Warren stops or moves a container that no fault hit, or
          one of a service that your task did not change. With several managers, ``leader-loss.yml``
          therefore fails ``containers-stable`` too.
        - Runs now fail if they passed only with kinder hollow workers. Like real
          ones, these now reject a reply above 4 MiB, forget a stopped container after
          2 s, and back off between attempts to reconnect. If you have repaired the
          worker, add ``reply-size``, ``stop-reports`` or ``reconnect`` to ``warren_load_repairs``.
      bugfixes:
        - A full disk, or the exit of hollow workers, makes a run ``invalid``, and
          is no crash of Warren. Calls that sleep in Warren fail a run even on a busy
          host.
        - A run that is interrupted just as it claims the cluster no longer blocks
          later runs.
        - A size of a capacity search inherits neither records nor its mix of service
          kinds from earlier sizes.
        - A stale list is no failed delete, and no bystander is named as the holder
          of a lock. With ``profile=true``, a red run keeps all CPU profiles.
        - One slow or invalid night does not decide the history gate, and a misspelt
          ``gate`` is refused.
        - Results of a run under ``sudo`` belong to the calling user.
        - The GitHub action cleans up after a cancelled comparison, reports a full
          disk, and starts on self-hosted runners.
      major_changes:
        - 'A kind of service can have ``failing: true``. The objective ``failed-records``
          fails if its records leak.'
        - 'A kind of service can have ``mode: global``, which puts a container on
          each node. ``capacity.yml`` then finds how many nodes a manager holds.'
        - One ``faults`` step is enough. It can stand after ``await`` or beside ``latency``
          or ``hold``, more than once. With one manager, ``leader-loss.yml`` cuts
          it off for 45 s.
        - '``ab.yml`` runs about 12 short rounds. A measurement is worse if its interval
          excludes zero and its estimate exceeds its tolerance, and missing evidence
          is ``invalid``. With ``playbook``, ``scenario_file`` or objectives, the
          programs run one after the other.'
      minor_changes:
        - New names in ``module_utils`` and ``plugin_utils`` are private. Names that
          a release offered stay public.
        - Reports show the containers per node and the slowest node, and the plan
          warns of a disk that is too slow for the load's heartbeats.
        - The GitHub action has the input ``timeout-minutes``, and the nightly example
          compares builds.
        - The summary gives the CPU, writes, folder growth and log volume of the manager
          and of the largest real worker. A cost out of proportion to the load is
          a finding.
        - '``make test`` runs the linters, the unit tests and one load test. ``make
          test-rest`` runs the rest of what CI runs.'
      release_summary: Runs load every node, judge faults by what Warren did, and
        show what the load cost. ``ab.yml`` compares eight RPCs by one rule. To upgrade,
        let running tests finish, install this version, and run ``cleanup.yml`` if
        a run was interrupted. Then repeat your stored baselines, because the measuring
        method is now 4.
    fragments:
      - 0.4.0.yml
    release_date: '2026-12-29'
  0.5.0:
    changes:
      breaking_changes:
        - Also refused are real workers in a sandbox without root or containerd, a
          ``packet_loss`` that would miss Warren, a ``cut`` that would reorder the
          host's routing rules, and, now also with ``--check``, a load that does not
          fit the workers' memory.
        - Default comparisons now fail for code that is slow only in a large cluster.
        - Runs and ``cluster-up.yml`` are now refused if the running cluster has another
          build than ``warren_load_binary``, or other start settings. Before, they
          tested the old build. Add ``-e wipe=true`` to replace the cluster.
        - Runs are now ``invalid`` if a fault ended early or did not reach Warren,
          or if a replica of your own service landed on a hollow worker.
        - Runs now end with ``error`` if a fault cannot be undone. ``cleanup.yml``
          and ``cluster-down.yml`` then fail too, until the host is repaired.
        - Runs now fail if Warren loses a worker, even one without containers (``workers-kept``),
          or if a container that it retired still runs 30 s later (``containers-stopped``).
          With both real and hollow workers, the objectives of the real ones are now
          judged, and can fail.
      bugfixes:
        - A ``cut`` no longer leaves a host without networking, or deletes its routing
          rules. ``cleanup.yml`` repairs a host that 0.4.0 left that way.
        - A login greeting no longer damages samples or profiles. A run whose output
          is closed, as with ``| head``, still finishes and cleans up.
        - A step of the generator's clock, or a record that a heartbeat restores,
          no longer counts as a wrong reply. A full disk no longer counts against
          a build in a comparison.
        - Extra containers that ran before a fault no longer count as its replacements.
        - Image archives may be compressed, and may hold only some platforms of an
          image, as ``docker save`` writes them.
        - Managers and workers that you started by hand are found under any name,
          with flags in any order, and behind a wrapper.
        - On macOS, downloading Warren and stopping a process that has just exited
          no longer fail.
        - The first manager gets eight attempts to start instead of three, because
          Warren v1.6.0 sometimes crashes at start-up.
        - With global services, a capacity search judges containers and nodes, and
          no longer demands 500 services.
      major_changes:
        - In the sandbox, ``warren_load_worker_kind=real`` runs Warren's own workers,
          with no registry and no image archive.
        - Real workers join at the pace that the manager can take. A worker that is
          unreachable or cannot join counts towards ``warren_load_missing_workers``.
        - With ``warren_load_allow_foreign``, hollow workers never report your services'
          containers as running, a run removes the nodes that it added, and Ctrl-C
          is followed by ``cleanup.yml``. To resume such a run later, end it with
          SIGTERM instead.
        - '``ab.yml`` also compares the builds with 1000 services, 100 nodes and 1000
          containers. Give ``runs`` to leave those out. Its rounds run on the first
          generator, such as one Lima VM, so the controller needs neither Linux nor
          root.'
      minor_changes:
        - By default, a cleanup ends when Warren has made no progress for two minutes,
          whatever the size of the load.
        - Hollow workers take about 40 % less CPU time, and starts of modules on the
          controller 60 % less. If you run the simulator's archive in your own Python,
          install hpack there.
        - On AWS, ``warren_load_manager_disk_type=io2`` gives the managers a faster
          disk. The GitHub action has the input ``worker-kind``.
        - On Lima and at Hetzner, ``hosts-up.yml`` sizes the workers for the load
          that you give it. New VMs and cloud hosts run no automatic updates.
        - The plan and the summary name the tested build. The summary says what each
          fault did, and when a value rests on few samples.
      release_summary: Runs test the build that you asked for, harm no service of
        yours, and work on 100 real workers. There is a guide each for developers,
        CI and ops teams. To upgrade, let running tests finish, install this version,
        and run ``cleanup.yml`` if a run was interrupted. The default comparison now
        takes about 10 minutes instead of 5, so raise the timeouts of your jobs. Start
        an interrupted ``ab.yml`` again. If you resume it, it leaves out the large
        clusters. The measuring method is still 4, so your stored baselines stay valid.
    fragments:
      - 0.5.0.yml
    release_date: '2026-12-31'
  0.6.0:
    changes:
      breaking_changes:
        - A comparison fails if a known defect is absent in the base and seen in the
          new build.
        - A playbook fails if its sandbox or local nodes run under the other account,
          with or without sudo. It gives the command to use instead.
        - A run or comparison fails if a manager crashes at start-up, except with
          the known panic of v1.6.0. Before, every crash was retried.
        - A run whose journal has an event with damaged fields cannot pass the objectives
          that rest on it.
        - Beside your own Warren, a ``cut`` or ``packet_loss`` that would hit it is
          refused. So is a worker that would change its DNS, and a manager on a host
          without mount namespaces. Warren's CLI needs ``nsenter`` to reach the sandbox's
          socket.
        - Hybrid managers, and workers under any name or group, get the memory check
          and the objectives on containers. Workers on one machine share its memory.
          ``--check`` exits with 2 if the load does not fit. Two workers with one
          node id are refused.
        - Workers that return too late from a pause or cut fail ``workers-back``.
          If a run saw few heartbeats, that objective could stay unjudged.
        - '``hosts-up.yml`` refuses Lima VMs that, with the inventory''s running VMs,
          exceed physical memory. A shortage of free memory is now only a warning.'
        - '``sudo make`` sets up ``.venv`` as you, so it fails with a Python that
          only root can run. ``make`` fails on a ``.venv`` of root''s, and gives the
          remedy.'
      bugfixes:
        - A run with sudo leaves nothing in your checkout that you cannot delete,
          and printed commands work in the same shell.
        - A sandbox no longer deletes your Warren's socket, and ``warren_load_orphans=remove``
          spares a containerd that another Warren uses.
        - If containers fail to start, the summary gives the reason from the worker's
          log.
        - New VMs and cloud hosts have enough inotify instances for their containers.
          On other hosts, the plan warns.
        - Records that Warren has marked for shutdown are no longer reported as left
          behind.
        - Slow Raft commits are no longer blamed for containers that the workers have
          not started.
        - The CI recipe works in GitLab's world-writable checkouts, a Mac's free memory
          is read correctly, and refusals by sudo-rs get the right advice.
        - The command that repeats a run was usually refused for its seed. ``warren_load_seed``
          now takes every seed that a run draws, also from stored reports.
        - The default ``ab.yml`` makes at least 12 small rounds. On a slow machine,
          equal builds often ended in ``not enough runs``.
        - Traffic between nodes bypasses proxies. Image pulls still use them.
      major_changes:
        - A run records each known defect as seen, absent or not tested. List those
          that you repaired in ``warren_load_fixed``. Runs then stop assuming them,
          and fail if one returns.
        - A summary has one block for each cause, with its evidence and a next step.
          A comparison also names repaired defects and functions that became cheaper.
        - Repaired builds can have several managers with TLS, failover, client certificates
          and gRPC status codes.
        - The inventory ``local`` tests the Warren on this machine. In any inventory,
          nodes are recognised by what runs on their hosts, not by their names.
      minor_changes:
        - A capacity search doubles the size while the cluster has room.
        - A rolling update gives the archive's images a new tag by default.
        - An untested release of ansible-core gets a warning.
        - Objectives take the keys ``family``, ``if_missed`` and ``folded``.
      release_summary: Runs work on clusters that you set up, on repaired builds of
        Warren, and from an ordinary account with sudo. To upgrade, let running tests
        finish, install this version (in a checkout, run ``make setup``), and run
        ``cleanup.yml`` if a run was interrupted. Allow the default ``ab.yml`` 20
        minutes. Check any script that reads the summary's wording. If files that
        belong to root block the update, run ``sudo chown -RhP "$(id -u):$(id -g)"
        .`` in the checkout. Stop a running sandbox with ``cluster-down.yml``, because
        it occupies the machine's Warren socket. If a CI job uses sudo in a world-writable
        checkout, copy the recipe in ``docs/guide-ci.md`` again. Create Lima VMs and
        cloud hosts again, so that they get enough inotify instances. The measuring
        method is still 4, so your stored baselines stay valid. The runs under Breaking
        Changes passed before and do not now.
      security_fixes:
        - The phase ``hold``, as in ``soak.yml``, wrote the ``env`` values of a ``services_file``
          to ``samples/journal.jsonl``, and ``capacity`` did not hide them from Ansible's
          logs. Check stored results and logs before you share them.
    fragments:
      - 0.6.0.yml
    release_date: '2027-01-01'
  0.7.0:
    changes:
      breaking_changes:
        - A comparison fails if a known defect is seen significantly more often. An
          untested round no longer hides a relapse, nor one very slow round a slowdown.
        - A comparison is ``invalid`` if the new runs lack values or verdicts that
          the base has, or too few of them test a defect that the base ruled out.
        - A comparison that you resume with ``runs`` still tests the large clusters
          that it planned, and can fail on them.
        - A run can fail on the memory, crashes or trends of a host whose clock is
          off by seconds. Those were not judged.
        - A run fails if Warren still reports a container as running 30 s after it
          ended, also with hollow workers.
        - A run is ``not judged`` if it lacks the evidence for a planned objective.
          So is a run in which an objective of yours matches no timed RPC, or names
          the scenario but needs a phase that it lacks.
        - A run or comparison fails if Warren acknowledges a write before it is committed.
          A fault on a manager does not pass unless a write was acknowledged in the
          last second before it.
        - A run with ``placement`` in ``warren_load_fixed`` fails if the spread is
          far worse than random. A few failed heartbeats no longer hide a listed defect,
          and many make the run ``not judged``.
        - A run with ``warren_load_endpoint`` samples the inventory's hosts of that
          cluster. It can fail on their memory, crashes or containers, or be refused
          if the load does not fit them.
        - A run with repeated steps fails if any round misses a limit. Another round's
          slower tail, or a step with a similar id, could hide the miss.
        - A run with several managers fails if they have different services or containers.
      bugfixes:
        - A dead container that Warren has replaced, but not yet marked for shutdown,
          no longer counts as an extra replica.
        - A full disk excuses a crash only on its own host, and foreign services excuse
          no crash, lost write or wrong reply. Such runs were ``invalid``, and now
          fail.
        - A round of ``ab.yml`` no longer fails at random with a ``SystemError`` on
          hosts with an early Python 3.11, such as Debian 12.
        - A run no longer stops the nodes of a run in a container on the same machine,
          if their state folders have the same path.
        - Lima VMs get the controller's time and proxy. With containerd 2, ``warren_load_image_pull=before``
          uses the login's proxy and CA.
        - On Hetzner, the plan refuses a deprecated or missing image, and a slow creation
          is no longer killed.
        - Playbooks name the hosts that they cannot reach or read, and find a manager
          by its SSH alias. Errors behind a TLS proxy name their likely cause.
        - Summaries no longer blame a slow disk or network for a wrong count, or a
          manager for slow workers. They name the remedy for a missing or unsupported
          containerd shim.
        - The command that a refusal offers resolves it. Playbooks that make no load
          are no longer refused for the load's size or fault.
        - With ``warren_load_endpoint``, ``cluster-down.yml`` stops nothing on the
          inventory's hosts. With ``wipe=true``, a resumed run keeps the cluster that
          holds its services.
        - With ``warren_load_endpoint``, ``diagnose.yml`` no longer reports that a
          manager on another host is not running.
        - audit_writes - a service that the run itself deleted no longer counts as
          lost.
      major_changes:
        - The fault ``power_loss`` discards what a manager has not synced, and ``restart``
          starts a killed manager on its data. The phase ``kill_containers`` tests
          that dead containers are replaced.
        - The playbook ``qualify`` runs a load test and a few faults, and gives one
          scorecard on which the known defects of Warren v1.6.0 are expected. The
          GitHub action can run it.
      minor_changes:
        - Deprecated options stay. They now give a plain warning, which announces
          no removal.
        - The manual defines the figures of a summary, and opens as ``docs/`` from
          the root of a checkout. ``init`` says where it is installed.
        - '``make test`` leaves the slow unit tests to ``make test-rest``. The checks
          on other Pythons are in ``make test-long PART=pythons``.'
      release_summary: One command, ``qualify.yml``, says whether a build is sound,
        and runs catch more builds that are fast because they do less. To upgrade,
        let running tests finish, install this version (in a checkout, run ``make
        setup``), and run ``cleanup.yml`` if a run was interrupted. Repeat the baseline
        runs that you compare with, because the measuring method is now 5. Create
        Lima VMs again if they need a proxy. In an installed collection, run ``init``
        again to get ``qualify.yml``. The runs under Breaking Changes passed before
        and do not now.
    fragments:
      - 0.7.0.yml
    release_date: '2027-01-03'
  0.8.0:
    changes:
      breaking_changes:
        - A ``scale``, ``rolling_update``, ``delete`` or ``kill_containers`` step
          fails if it changed another field, service or container.
        - A fault run is refused if its create rate, deadline or number of faults
          does not fit the fault. A series does not resume with another value in effect.
        - A load test or comparison fails if a service that is read back differs from
          what its acknowledged writes made it, as with a stale cache or a dropped
          field.
        - A power cut fails if an acknowledged create is in none of the manager's
          files.
        - A run does not pass if a follower answered at the start and is dead at the
          end, or if a process stopped reporting its goroutines, open files or heap.
        - A test is refused if a setting is only in the ``group_vars`` beside the
          playbook that imports it. Ansible drops those, so the test ran without it.
        - The runs of ``qualify.yml``, ``ab.yml`` and ``repeat.yml`` get the settings
          from an import's ``vars`` and from earlier plays, so they can fail on a
          limit or a build that they used to drop. A run that lacks a planned setting
          is an error.
        - The scorecard is red if a miss is larger than its known defect explains,
          or if its evidence is missing. ``early-stops`` no longer excuses ``containers-stopped``.
        - '``kill_containers`` fails a build that does not replace a container of
          a global service, or one that exits with code 0. ``qualify.yml`` fails one
          that lists fewer than 300 services.'
      bugfixes:
        - A bug in this collection is reported as such, with the path of its traceback.
          Results are called damaged only if they break their schema.
        - A deleted current folder, or a huge integer in a setting, no longer causes
          a traceback.
        - A full disk on the generator or the controller ends a run within seconds,
          as ``invalid``. For that, a run reserves 16 MB in Ansible's local temporary
          folder.
        - A run with an encrypted ``-e @FILE`` gets its reports.
        - The JUnit report of a run that failed before it had a folder no longer shows
          the objectives of a ``results.json`` in the current folder.
        - The creates of ``worker-loss.yml`` and ``leader-loss.yml`` outlast the fault
          at every size, and a ``warren_load_fault_after`` of 0 is no longer taken
          for the default.
        - The plan's estimate covers the wait for stopped containers, and the end
          of a power cut.
        - Under systemd, a manager that the fault ``restart`` or ``power_loss`` starts
          again in the sandbox keeps running.
        - '``qualify.yml`` is no longer red because of an advisory objective, or because
          a known defect of v1.6.0 showed in a rarer way. It does not call a build
          sound after one part, nor pass an outage that is shorter than the build''s
          timer.'
      major_changes:
        - As root in the sandbox with hollow workers, ``qualify.yml`` runs the parts
          that mostly wait side by side. Its scorecard shows the parts' warnings about
          Warren.
      minor_changes:
        - A series resumes if a setting is only spelt out or left out, with the same
          value in effect.
        - In ``module_utils.units``, ``many`` and ``some`` are now ``pluralize`` and
          ``truncate_list``. The old names stay.
        - Python 3.15 is supported.
        - The manual has an index.
        - The new phase ``delete`` deletes the ``temporary`` kinds of a services file.
          ``scale`` and ``rolling_update`` leave out a ``bystander``.
      release_summary: Runs read every write back whole, and check that it changes
        no other service. The scorecard excuses no more than a defect explains, and
        takes about half the time. To upgrade, let running tests finish, install this
        version (in a checkout, run ``make setup``), and run ``cleanup.yml`` if a
        run was interrupted. Move any setting from the ``group_vars`` beside your
        own playbook to the inventory. The measuring method is still 5, so your baselines
        stay valid. The runs under Breaking Changes passed before and do not now.
      security_fixes:
        - With ``-vvv``, the callback ``quiet`` masks the secrets of a task that is
          retried.
    fragments:
      - 0.8.0.yml
    release_date: '2027-01-03'
  0.9.0:
    changes:
      breaking_changes:
        - A run fails if Warren refuses a canary's call, if a service does not read
          back as written after a resize or any order of writes, or if a container
          lacks its service's id, resources or restart policy. A change of leader
          no longer excuses a record that no write produced.
        - A run's first power cut sends no deletes, so a build that syncs creates
          only with a delete now fails it. ``qualify.yml`` tests deletes in a second
          cut.
        - An objective whose id ends in a line break is refused.
        - In a container, a run is refused if its load exceeds the container's memory
          limit.
        - The runs of ``qualify.yml``, ``ab.yml`` and ``repeat.yml`` get the hosts,
          groups and per-host settings of earlier plays, so they can fail on a host
          that they used to drop. They are refused if Ansible asked for a password
          that cannot reach them.
        - The scorecard fails if a manager leaks goroutines or open files, or if an
          outage causes more replacements than ``manager-outage`` explains.
        - The scorecard fails if the build's worker does not start, stop or report
          containers. ``warren_load_worker_kind=hollow`` leaves that part out.
        - The step ``kill_containers`` fails if Warren lists a crash as ``complete``,
          or an exit with code 0 as ``failed``.
      bugfixes:
        - A replica that gets no record for 60 s fails a run even on a busy host,
          where the run was ``invalid``.
        - A series goes on after one of its runs is killed, and an interrupted one
          leaves no temporary files.
        - A setting whose template varies is evaluated once for a run or a series,
          and a series asks a cloud's API only once.
        - After a wrong reply to a create, a run no longer overwrites or deletes the
          service that the reply named.
        - Load tests work on ansible-core 2.19.0.
        - Plans, reports and comparisons respect a container's CPU and memory limits.
        - The scorecard of v1.6.0 no longer fails if a rolling update leaves a container
          with the old image.
        - Warren may return a service's ports and networks in any order.
      major_changes:
        - The scorecard's new part ``worker`` tests the build's own worker, and measures
          its memory, if the machine can run containers.
      minor_changes:
        - A comparison names a function only if its extra time can account for the
          loss.
        - A problem shows the history of one affected service or node, or the end
          of an exited process's log, in place of general advice.
        - A step that needs running containers is skipped if an earlier step gave
          up on them. ``warren_load_give_up=false`` runs it anyway.
        - Canaries get their writes in every order, and two at once. Warren v1.6.0
          loses one of the two, which is the new known defect ``lost-updates``.
        - The scorecard has rows for replica counts and leaks, and each row shows
          what it measured. Its labels are new; row ids and JUnit names are unchanged.
      release_summary: The scorecard tests the build's own worker, and writes that
        race. A broken build fails early, with the history of what went wrong. To
        upgrade, let running tests finish, install this version (in a checkout, run
        ``make setup``), and run ``cleanup.yml`` if a run was interrupted. If you
        copied the example for ansible-runner, copy it again, and delete ``.cache/runner``,
        which may hold secrets. The measuring method is still 5, so your baselines
        stay valid, unless they ran under a container's CPU or memory limit. The runs
        under Breaking Changes passed before and do not now.
    fragments:
      - 0.9.0.yml
    release_date: '2027-01-04'
  0.10.0:
    changes:
      breaking_changes:
        - A run now fails if a canary's call hangs or times out, unless an election,
          a fault or a busy host explains it.
        - A run that loses a host is ``invalid`` instead of ``fail`` or ``error``,
          unless Warren exhausted the host's memory, or the loss does not explain
          a miss.
        - If a node that the run started does not start, join or answer a valid call,
          the verdict is ``fail`` instead of ``error``. It stays ``error`` if your
          settings, machine or network can be the cause, and is ``invalid`` after
          a timeout on an overloaded host.
        - If the sandbox cannot start a container for an unknown reason, the scorecard
          is ``invalid``. It used to pass without testing the worker.
        - On a steadily starved host, a p99 of up to three times its limit is ``invalid``
          instead of ``fail``.
        - The scorecard now fails if Warren lists a container that cannot start as
          pending or running for more than 30 s.
        - The scorecard now fails if a global service does not reach 100 hollow workers
          in time.
        - The scorecard now fails if a hybrid node does not start, stop or report
          containers.
      bugfixes:
        - A connection variable may be ``omit``, and a setting that refers to another
          reads the value that was evaluated at the start.
        - A run writes to a service only by an id that a read has shown under its
          name, and stores no field of anyone else's service.
        - A scorecard that follows an interrupted one no longer skips the part ``worker``,
          or refuses to resume.
        - Logs are masked before they are cut, so that no part of a token stays.
        - Playbook ``cluster_down`` stops all that ``cluster_up`` started, without
          its settings.
        - Real workers start in the sandbox and on ``inventories/netns`` with cgroups
          v2, and on a root file system that is an overlay.
        - The ``junit.xml`` of a green run has no failure or error, and playbooks
          that run no load leave it alone.
        - The limits of an SSH login no longer count against the memory for a worker's
          containers.
        - The runs of a series see the hosts, groups and variables of the playbook
          that starts it. Those of unused hosts are neither evaluated nor decrypted.
        - The simulator starts in time where looking up the name of a loopback address
          is slow.
        - The suggested ``apt-get`` command can no longer uninstall Docker.
      major_changes:
        - A red run keeps the masked logs of the nodes that it started, in ``logs/``
          of its results.
        - The scorecard's new part ``hybrid`` tests the node that a plain ``warren
          cluster init`` starts.
      minor_changes:
        - A history shows the writes, values and heartbeats that decide its case.
        - After Ctrl-C, a run says what keeps running, and how to stop it.
        - Errors in Warren's logs are no longer a warning if a step of the run or
          a known defect explains them.
        - Module ``scale`` accepts ``stop_timeout=0``, and then does not wait for
          the old containers.
        - The plan warns if ``placement`` will put all containers on one real worker,
          and gives the command that spreads them.
        - The scorecard judges leaks by the objectives ``kept-goroutines`` and ``kept-files``,
          which an objectives file can relax.
        - The scorecard's first row is ``Cluster start``. One cause fails one row,
          and a row that measured nothing is not tested.
      release_summary: The scorecard tests a hybrid node, and containers that cannot
        start. A red run blames the right party, and keeps Warren's logs. Real workers
        start with cgroups v2. To upgrade, let running tests finish, install this
        version (in a checkout, run ``make setup``), and run ``cleanup.yml`` if a
        run was interrupted. The measuring method is still 5, so your baselines stay
        valid. Breaking Changes lists the runs whose verdict changes.
    fragments:
      - 0.10.0.yml
    release_date: '2027-01-04'
  0.11.0:
    changes:
      breaking_changes:
        - A CA file or a client certificate implies TLS. For a plaintext cluster,
          leave them out.
        - A comparison that ends with ``not enough runs`` or ``invalid`` exits with
          2. Add runs, raise ``threshold``, or quiet the machine.
        - A local generator that is no node ignores ``become`` from ansible.cfg and
          ``--become``. If it needs root, run the playbook with ``sudo``.
        - A manager that the playbooks start on your host admits only the cluster,
          its generators and the controller. Install ``nftables`` there, and list
          other clients in ``warren_load_access_from``, or set that to ``all``.
        - A playbook with a verdict refuses a setting that it would ignore. That covers
          one that it cannot use, is empty, lacks its prefix, is given twice, or stands
          in the environment or on the wrong hosts. Give it once, with ``-e`` or for
          the group ``all``, or leave it out. Give ``make`` such options in ``ARGS``.
        - A run fails the new objective ``clean-stop`` if a node panics or hangs when
          it is stopped. Repair the build, or disable the objective.
        - A run is ``not judged`` without the profiles that it was asked for, if its
          churn falls 10 % behind, or if it is resumed after its samplers have ended.
          Start Warren with ``--enable-pprof``, lower ``churn``, or start a new run.
        - A run is refused if it cannot read a listed host, finds no Warren there,
          or cannot watch containers that its scenario ends. Repair the login, install
          ``ctr``, or leave the host out with ``--limit``.
        - A run refuses ``warren_load_binary`` together with ``warren_load_endpoint``.
          Leave one out.
        - A run refuses an unknown key in a manifest, a kind that gets no service,
          an objective that it would not judge, and a ``repeat`` that misses a step
          with ``beside``. Correct the entry that the message names.
        - A scorecard tests every defect in ``warren_load_fixed``. It is refused or
          ``not judged`` if the machine cannot run a part, or if a row or a listed
          defect gets no answer. Install what it names, or list the other parts in
          ``part``.
        - An objective's ``target`` without ``acceptable`` is its limit. To keep the
          old limits, add ``acceptable``.
        - As root, the sandbox's real managers listen in 198.19.0.0/16. Replace ``127.0.0.1:17000``
          with the address that ``cluster-status.yml`` shows.
        - Comparisons and ``resume`` notice any change of the services file. If your
          services have a ``command``, repeat the base run.
        - Numeric settings, their products and files have the limits in ``docs/security.md``.
          Lower the value that the message names.
        - The GitHub action and the callback ``warren.load.quiet`` disarm workflow
          commands that your tasks print. Print those in a step of the workflow.
        - The Python code, role ``load``, the playbook ``run_seen``, and the plugins
          and entry points that the README listed as plumbing are internal. The lookups
          ``cluster`` and ``host_keys`` stay. Import a playbook, and put your own
          tasks in a scenario.
        - The controller needs Python 3.15, ansible-core 2.22, jmespath, protobuf
          and google-re2. Run the README's install line with that Python. In place
          of ``make test-long PART=pythons``, run ``make test-pythons``.
        - The gate of ``history.yml`` is red if a scenario lost its baseline, or if
          recent runs cannot be read. It also compares across versions of warren.load.
          Restore or remove those runs, or accept the change once with ``-e accept=latest``.
        - The runs of a series load no callback of yours. Read the series' own result
          instead.
        - The setting ``warren_load_missing_workers`` no longer excuses a worker that
          fails on a healthy host. Repair it, or leave its host out with ``--limit``.
      bugfixes:
        - A cluster that the playbooks start no longer overwrites the file in ``warren_load_ca_file``.
        - A comparison no longer blames a slower RPC on the work of the scheduler
          or of another RPC.
        - A run without ``warren_load_binary`` no longer takes hollow workers for
          real ones.
        - A run writes its results even if what a step returned cannot be used.
        - A series beside a live run is refused, and one run's teardown removes nothing
          that another needs.
        - A wrong address, a lost host, a starved manager or the sandbox's own image
          no longer fails a sound build.
        - Connection options count wherever Ansible takes them from, and the controller
          may be called ``127.0.0.1``.
        - Half-done fixes of ``placement``, ``lost-updates``, ``rolling-update`` and
          ``commands`` are no longer certified.
        - The runs of a series find their parent's plugins, roles and collections,
          and write plain logs.
        - The times of the JUnit cases add up to the run's duration.
      major_changes:
        - A soak costs the same late as early, and keeps all results of 72 hours.
        - '``qualify.yml -e part=ID`` tests one known defect, and answers ``seen``
          or ``absent`` with the evidence.'
      minor_changes:
        - A certain miss skips the later steps that it would spoil, unless ``warren_load_give_up``
          is false.
        - After an overload, a capacity search tries each smaller size on a new cluster,
          if the run started the cluster.
        - Playbooks use less CPU time.
        - The ``threshold`` of a comparison takes tolerances for single measurements,
          as in ``5,delete-p50:20``. A default ``ab.yml`` adds runs if it is not decided,
          and runs its large clusters even after a loss.
        - The playbook ``report`` opens a scorecard or a comparison, whose reports
          now have the command that repeats them.
      release_summary: '``qualify.yml`` tests single known defects, and ``report.yml``
        opens a copied scorecard or comparison. A run that cannot test what you asked
        for is refused or red. To upgrade, let running tests finish, install Python
        3.15 and then this version (in a checkout, run ``make setup``), and run ``cleanup.yml``
        if a run was interrupted. The measuring method is still 5, so your baselines
        stay valid. Each breaking change ends with its upgrade step.'
      removed_features:
        - The callback name ``quiet``. Use ``warren.load.quiet``.
        - The choice ``arrivals=uniform``, and the option ``planned_calls`` of module
          ``throughput``. Use ``constant`` and ``seconds``.
        - The entry points ``answered``, ``foreign``, ``look``, ``stopped``, ``unused``
          and ``wiped`` of role ``cluster``. Import a playbook.
        - The filters ``container_lives``, ``failover``, ``leaks``, ``outcome``, ``over_rounds``,
          ``resources`` and ``tested_hosts``. Read the measurements from ``results.json``.
        - The key ``venv`` of the lookup ``cluster``. Use ``libraries_dir``.
        - The module ``plan``. Run the playbook with ``--check``.
      security_fixes:
        - Text from a server can no longer give commands to GitHub's runner, or attach
          a file to a JUnit report.
        - The ports of managers, of the sandbox and of namespace hosts are closed
          to other machines. Repeat ``cluster-up.yml`` for a running manager, and
          create namespace hosts and those of the Google Cloud recipe again.
        - The values of a service's ``command`` and ``env`` are masked wherever Warren
          quotes them. If a command has a password, change it, and delete ``samples/journal.jsonl``
          from results that you have published.
    fragments:
      - 0.11.0.yml
    release_date: '2027-01-08'
  0.12.0:
    changes:
      breaking_changes:
        - A comparison calls a defect ``not seen`` instead of ``repaired``, unless
          the new runs found it absent. In ``summary.json``, read ``unseen`` for the
          runs that ``absent`` counted.
        - A history starts a new group for runs of a real Warren, because earlier
          results do not say which containerd they used. Give its gate new runs.
        - A manager on your host admits the addresses that the listed hosts and the
          controller have, and that of the controller's direct login. Give the address
          of any other client, such as a worker behind NAT, in ``warren_load_access_from``.
        - From the scale ``medium`` on, a sandbox with fewer CPUs than real managers
          is refused, instead of starting one manager. This also hits plaintext builds,
          such as b16caca. To go on as before, set ``warren_load_managers=1``.
        - If the build embeds containerd, the nodes that the playbooks start use it,
          and need more memory. To keep the host's containerd, set ``warren_load_external_containerd=true``.
        - New Lima VMs have Ubuntu 26.04, and new cloud hosts Debian 13. To keep the
          earlier systems, set ``lima_hosts_image=ubuntu-24.04`` or ``warren_load_machine_image=debian-12``.
          An Intel Mac before macOS 15.5 needs the former.
        - On a cluster with services of your own, ``warren_load_allow_foreign`` allows
          only load. A fault, or a restart of a worker with another ``worker_cpu``
          or ``worker_memory``, can stop your containers. To accept that, add ``-e
          warren_load_fault_anyway=true``, or give module ``fault_target`` the option
          ``anyway``.
        - Only its reproducer calls a known defect ``absent``, except for ``lost-updates``
          and ``manager-join``. Other runs record ``not tested``, and skip the JUnit
          case ``fixed-ID`` unless they see the defect. To prove a repair, run ``qualify.yml
          -e part=ID``.
        - Release 0.11.0 cannot read the new firewall. Upgrade all controllers of
          a cluster together.
        - The faults ``kill``, ``pause`` and ``slow_disk`` also hit nodes that you
          started. Nothing restarts such a node after a ``kill``, the default of ``worker-loss.yml``.
          For a fault that ends, add ``-e warren_load_fault=pause``.
        - The managers' firewall needs Linux 5.13. Upgrade an older host, or set ``warren_load_access_from=all``
          if no stranger reaches it.
        - The reproducer of ``heartbeats`` needs the sandbox. Run it without ``-i``.
        - '``cluster-status.yml`` and ``diagnose.yml`` fail if a manager that the
          playbooks started on your host has no firewall. Repeat ``cluster-up.yml``.'
        - '``make setup`` no longer installs google-re2, and so works on macOS 14
          and Alpine. Run ``pip install google-re2`` to give ``profile-view.yml``
          a regular expression other than a name with dots, or a profile that has
          ``drop_frames``.'
        - '``qualify.yml`` refuses a typed size if ``part`` leaves out ``load``, the
          only part that uses it. Remove the size from the command.'
      bugfixes:
        - A build that rewords its errors or log lines gets the same verdict, and
          a host without ``ctr`` no longer fails a run.
        - A failed start stops its nodes, and ``cleanup.yml`` removes what a killed
          scorecard, comparison or capacity search left.
        - A host name in ``warren_load_endpoint`` or in the inventory can no longer
          crash a task on macOS.
        - A row of the scorecard passes only if it passed in every part, and a second
          panic or wrong reply is no longer hidden by the first.
        - A run no longer removes a stopped container of a service that you created
          during the run.
        - Faults find the nodes that you started, even if the inventory does not have
          their ids.
        - Missing values are no longer taken for 0, damaged files of samples are named,
          and a prediction with very wide bounds is "cannot tell".
        - Sandboxes that start at the same moment no longer choose the same ports.
        - The example workflow ``linux-netns.yml`` sets up the Python that it needs.
          Copy it again.
        - The managers' firewall works with the ``nft`` of Ubuntu 22.04 and for a
          Mac behind NAT, and leaves your own servers open.
        - The reproducers of known defects no longer take a half-done fix for a repair.
          Run the scorecard again for the defects that you list as fixed.
        - The scorecard no longer starves the Warren that it judges, and a busy host
          excuses any lateness that it can explain.
      major_changes:
        - An embedded containerd is measured beside Warren. Its exit or leak fails
          a run.
        - The scorecard's new part ``features`` tries ports, the proxy, DNS, limits,
          volumes, health checks, restart policies, updates, stored records, the command
          line and a restart. Eleven more defects of v1.6.0 are known, and each defect
          has a title and a rank.
      minor_changes:
        - A file of variables (``-e @vars.yml``) may hold other playbooks' settings
          and your own variables.
        - A node that is listed with other CPUs, memory or another role than it was
          started with fails ``wrong-replies``.
        - An empty ``warren_load_fixed`` means none, and a build may be set for the
          group ``managers`` alone.
        - Each host keeps the collection's code in its state folder, so runs over
          SSH send less and use less CPU.
        - If the scheduler cannot place the load in time, a run ends once it has profiled
          Warren, unless ``warren_load_give_up`` is false.
        - The host key of a Lima VM is checked if Lima 2.3 or later has pinned it.
      release_summary: The scorecard tries Warren's features, and builds run with
        the containerd that they embed. To upgrade, let running tests finish, install
        this version on every controller (in a checkout, run ``make setup``), and
        repeat ``cluster-up.yml`` for managers on your own hosts. Each breaking change
        ends with its upgrade step.
      security_fixes:
        - A reload of the host's firewall, or an IPv6 server on port 8080, no longer
          opens a manager's API.
    fragments:
      - 0.12.0.yml
    release_date: '2027-01-10'
