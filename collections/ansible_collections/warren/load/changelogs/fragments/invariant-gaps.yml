---
bugfixes:
  - Refusals during warm-ups, closed loops and the reads of a fault run fail ``calls-refused``. So do the statuses ``INTERNAL`` and ``UNAVAILABLE`` from an undisturbed cluster that the run started.
  - A single stall of the leader, or a leader change, no longer counts as a refused or hung call.
  - A container that stops during a rollout fails ``containers-stable`` unless the rollout asked for that.
  - A ``tasks`` step that updates a service no longer causes wrong replies or replaced containers to be reported.
  - A container record whose image or environment differs from its service's, and a poll that omits a container, are wrong replies.
  - With ``warren_load_keep``, a run whose final checks fail no longer passes.
  - After the recovery from a fault on a manager, the leader's replies are checked fully again. Containers that were stopped on healthy workers are a finding.
  - A rollout gives up after 90 s without any change, and a cleanup that deletes no service is no longer prolonged by new containers.
