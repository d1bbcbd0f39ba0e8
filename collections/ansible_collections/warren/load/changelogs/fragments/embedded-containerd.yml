---
breaking_changes:
  - >-
    If the build embeds containerd, the nodes that the playbooks start use it, and need more memory. For the host's containerd, as before, set
    ``warren_load_external_containerd=true``.
  - >-
    From the scale ``medium`` on, a sandbox with fewer CPUs than real managers is refused, instead of starting one manager. This also hits
    plaintext builds, such as b16caca. To go on as before, set ``warren_load_managers=1``.
  - >-
    A history starts a new group for runs of a real Warren, because earlier results do not say which containerd they used. Its gate needs new runs.
minor_changes:
  - An embedded containerd is measured beside Warren, and ``capacity.yml`` predicts their sum. Its exit or leak fails a run.
  - Reports name the containerd, hybrid nodes and the plan's warnings. A verdict says if the run had fewer managers than its scale or inventory.
  - Nodes under systemd get systemd's limit on open files.
bugfixes:
  - A host without ``ctr`` no longer fails a run or ``cleanup.yml``. ``diagnose.yml`` checks the shim and runc, and names the right containerd.
