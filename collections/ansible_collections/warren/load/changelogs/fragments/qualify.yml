---
major_changes:
  - The playbook ``qualify`` says whether a build is sound. It runs a load test and a few faults, and gives one scorecard,
    on which the known defects of Warren v1.6.0 are expected. The GitHub action runs it with that name as its ``playbook``.
minor_changes:
  - The phase ``kill_containers`` kills a few of the run's containers, and ``containers-replaced`` judges their replacement.
  - The objective ``containers-noticed`` fails any run in which Warren reports a container as running 30 s after its end,
    also with hollow workers. The measurement ``containers.unnoticed`` counts by the same rule.
  - A run's page folds the passed checks that the summary only counts.
