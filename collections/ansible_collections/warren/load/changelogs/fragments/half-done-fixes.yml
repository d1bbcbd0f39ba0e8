---
breaking_changes:
  - >-
    Only its reproducer calls a known defect ``absent``, except for ``lost-updates`` and ``manager-join``. Other runs record ``not tested``, and skip
    the JUnit case ``fixed-ID`` unless they see the defect. To prove a repair, run ``qualify.yml -e part=ID``.
  - >-
    A comparison calls a defect ``not seen`` instead of ``repaired``, unless the new runs found it absent. In ``summary.json``, ``unseen`` counts the
    runs that ``absent`` counted.
  - The reproducer of ``heartbeats`` needs the sandbox, so run it without ``-i``.
bugfixes:
  - >-
    The reproducers of ``heartbeats``, ``orphans``, ``records``, ``removed-nodes``, ``back-off``, ``rolling-update``, ``image-pulls``,
    ``forgotten-containers`` and ``data-folder`` see a fix that leaves out some nodes, states, services or commands.
  - >-
    A reply limit below 12 MB, a fixed wait at start-up and a longer timeout for nodes no longer pass as repairs of ``reply-size``, ``start-panic``
    and ``manager-outage``. ``manager-restart`` is absent only after a restart from a snapshot.
