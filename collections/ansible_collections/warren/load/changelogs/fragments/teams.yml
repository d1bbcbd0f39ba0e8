---
minor_changes:
  - report.yml opens a scorecard, a comparison or a repeated load test, also from a copied folder. Their reports have the
    command that repeats them.
  - The report of a run gives an example of a known defect that it saw. Times below 0.1 s are shown in ms.
bugfixes:
  - The times of the JUnit cases add up to the duration of the run, scorecard or comparison.
  - The connection options from ansible.cfg and the command line count like their variables. A local generator no longer
    calls sudo with ``become = True`` or ``--become``.
  - The runs of a series find the plugins, roles and collections beside the user's playbook. They write plain logs, and
    load none of the parent's callbacks.
  - The inventory may call the controller ``127.0.0.1`` or ``::1``.
  - The sandbox's image works where ``sleep`` is a script. If its trial container does not keep running, the machine is
    blamed instead of Warren.
  - A series beside a live run is refused, and no longer takes that run for a killed one.
  - A load test without ``warren_load_binary`` no longer takes the hollow workers of a running cluster for real ones.
