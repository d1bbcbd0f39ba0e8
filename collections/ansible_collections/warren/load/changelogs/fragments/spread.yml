---
minor_changes:
  - Reports show the containers per node and the slowest node. A run that finds nearly all containers on one node offers
    the command that spreads them with global services.
  - Reports list at most five findings of one kind. ``results.json`` still has all of them.
  - "``hosts-up.yml`` counts global services on every worker when it checks memory and size."
bugfixes:
  - "``hollow.missed_by`` now covers all processes of hollow workers, and only the deadlines missed during the run."
