---
minor_changes:
  - The measuring method is now 4, so repeat the baselines that you compare with.
  - >-
    scenarios - one ``faults`` step is enough. It can also stand after ``await`` or beside ``latency`` or ``hold``, more than once,
    with a verdict for each fault and the latency before, during and after it.
  - >-
    leader_loss - with only one manager, the default fault is a ``cut`` of 45 s, which works in the sandbox too. ``write-outage``
    and the new objective ``workers-back`` count from the end of that fault.
bugfixes:
  - >-
    invariants - a fault excuses only the containers on the worker that it hit, each once, and a user's task only the services
    that it changed. A container that moves to another node counts as changed. Runs that passed for such excuses now fail.
