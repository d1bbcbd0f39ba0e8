---
release_summary: >-
  The scorecard tries Warren's features, and builds run with the containerd that they embed. To upgrade, let running tests finish, install this
  version on every controller (in a checkout, run ``make setup``), and repeat ``cluster-up.yml`` for managers on your own hosts.
  Each breaking change ends with its upgrade step.
major_changes:
  - >-
    The scorecard's new part ``features`` tries ports, the proxy, DNS, limits, volumes, health checks, restart policies, updates, stored records,
    the command line and a restart. Eleven more defects of v1.6.0 are known, and each defect has a title and a rank.
  - An embedded containerd is measured beside Warren. Its exit or leak fails a run.
minor_changes:
  - A file of variables (``-e @vars.yml``) may hold other playbooks' settings and your own variables.
  - An empty ``warren_load_fixed`` means none, and a build may be set for the group ``managers`` alone.
  - Each host keeps the collection's code in its state folder, so runs over SSH send less and use less CPU.
  - If the scheduler cannot place the load in time, a run ends once it has profiled Warren, unless ``warren_load_give_up`` is false.
  - A node that is listed with other CPUs, memory or another role than it was started with fails ``wrong-replies``.
  - The host key of a Lima VM is checked if Lima 2.3 or later has pinned it.
breaking_changes:
  - >-
    If the build embeds containerd, the nodes that the playbooks start use it, and need more memory. To keep the host's containerd, set
    ``warren_load_external_containerd=true``.
  - >-
    A history starts a new group for runs of a real Warren, because earlier results do not say which containerd they used. Give its gate new runs.
  - >-
    From the scale ``medium`` on, a sandbox with fewer CPUs than real managers is refused, instead of starting one manager. This also hits
    plaintext builds, such as b16caca. To go on as before, set ``warren_load_managers=1``.
  - >-
    A manager on your host admits the addresses that the listed hosts and the controller have, and that of the controller's direct login.
    Give the address of any other client, such as a worker behind NAT, in ``warren_load_access_from``.
  - The managers' firewall needs Linux 5.13. Upgrade an older host, or set ``warren_load_access_from=all`` if no stranger reaches it.
  - Release 0.11.0 cannot read the new firewall. Upgrade all controllers of a cluster together.
  - >-
    ``cluster-status.yml`` and ``diagnose.yml`` fail if a manager that the playbooks started on your host has no firewall. Repeat ``cluster-up.yml``.
  - >-
    On a cluster with services of your own, ``warren_load_allow_foreign`` allows only load. A fault, or a restart of a worker with another
    ``worker_cpu`` or ``worker_memory``, can stop your containers. To accept that, add ``-e warren_load_fault_anyway=true``, or give module
    ``fault_target`` the option ``anyway``.
  - >-
    The faults ``kill``, ``pause`` and ``slow_disk`` also hit nodes that you started. Nothing restarts such a node after a ``kill``, the default
    of ``worker-loss.yml``. For a fault that ends, add ``-e warren_load_fault=pause``.
  - >-
    Only its reproducer calls a known defect ``absent``, except for ``lost-updates`` and ``manager-join``. Other runs record ``not tested``, and skip
    the JUnit case ``fixed-ID`` unless they see the defect. To prove a repair, run ``qualify.yml -e part=ID``.
  - >-
    A comparison calls a defect ``not seen`` instead of ``repaired``, unless the new runs found it absent. In ``summary.json``, read ``unseen``
    for the runs that ``absent`` counted.
  - The reproducer of ``heartbeats`` needs the sandbox. Run it without ``-i``.
  - >-
    ``qualify.yml`` refuses a typed size if ``part`` leaves out ``load``, the only part that uses it. Remove the size from the command.
  - >-
    ``make setup`` no longer installs google-re2, and so works on macOS 14 and Alpine. Run ``pip install google-re2`` to give ``profile-view.yml``
    a regular expression other than a name with dots, or a profile that has ``drop_frames``.
  - >-
    New Lima VMs have Ubuntu 26.04, and new cloud hosts Debian 13. To keep the earlier systems, set ``lima_hosts_image=ubuntu-24.04`` or
    ``warren_load_machine_image=debian-12``. An Intel Mac before macOS 15.5 needs the former.
security_fixes:
  - A reload of the host's firewall, or an IPv6 server on port 8080, no longer opens a manager's API.
bugfixes:
  - The reproducers of known defects no longer take a half-done fix for a repair. Run the scorecard again for the defects that you list as fixed.
  - A row of the scorecard passes only if it passed in every part, and a second panic or wrong reply is no longer hidden by the first.
  - A build that rewords its errors or log lines gets the same verdict, and a host without ``ctr`` no longer fails a run.
  - The scorecard no longer starves the Warren that it judges, and a busy host excuses any lateness that it can explain.
  - Missing values are no longer taken for 0, damaged files of samples are named, and a prediction with very wide bounds is "cannot tell".
  - A run no longer removes a stopped container of a service that you created during the run.
  - A failed start stops its nodes, and ``cleanup.yml`` removes what a killed scorecard, comparison or capacity search left.
  - The managers' firewall works with the ``nft`` of Ubuntu 22.04 and for a Mac behind NAT, and leaves your own servers open.
  - Faults find the nodes that you started, even if the inventory does not have their ids.
  - Sandboxes that start at the same moment no longer choose the same ports.
  - A host name in ``warren_load_endpoint`` or in the inventory can no longer crash a task on macOS.
  - The example workflow ``linux-netns.yml`` sets up the Python that it needs. Copy it again.
