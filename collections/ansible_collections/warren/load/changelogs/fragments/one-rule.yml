---
minor_changes:
  - >-
    ab - side by side, about 12 short rounds compare eight RPCs, the manager's total CPU and its memory. With ``playbook``
    or ``scenario_file``, the programs now run one after the other. A round that breaks off is repeated.
  - >-
    ab, compare - one rule decides. A measurement is worse if its interval excludes zero and its estimate exceeds its
    tolerance. A certain change below the tolerance is ``no change``, and missing evidence is the new verdict ``invalid``.
  - history - the new argument ``accept`` accepts a level. Regressions no longer expire after 30 runs.
  - action - the new input ``timeout-minutes`` stops a run and still cleans up. The nightly example compares builds.
bugfixes:
  - ab, compare - real workers' CPU is compared. Interceptors and waits are named, and no function is guessed.
  - history - one slow night or an invalid one no longer decides the gate. A misspelt ``gate`` is refused.
  - action - it cleans up after a cancelled comparison, reports a full disk, and starts on self-hosted runners.
