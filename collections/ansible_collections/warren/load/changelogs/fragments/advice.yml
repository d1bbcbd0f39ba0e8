---
bugfixes:
  - >-
    The command that a refusal offers resolves it. This corrects the advice for a locked cluster, a resumed run, role ``load``, ``scale=custom``,
    a worker fault on a running sandbox, a load that does not fit, sudo, a missing inventory, and the restarts of ``diagnose.yml``.
  - >-
    A suggested spelling no longer drops a word, a unit or a negation, and a repeated command keeps the variables beside a ``!vault`` value.
  - >-
    Playbooks that make no load, such as ``cleanup.yml`` and ``cluster-up.yml``, are no longer refused because of the load's size or fault.
  - >-
    With ``wipe=true``, a resumed run no longer replaces the cluster that holds its services.
