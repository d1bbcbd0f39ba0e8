---
breaking_changes:
  - Every numeric setting has a limit, such as 100 000 services, 10 000 replicas, 10 000 hollow workers and a ``hold`` of
    30 days. So have products and totals, such as 250 000 containers, 50 million timed calls and 100 days of deadlines,
    and the options of modules. A run past a limit is refused before it starts. Lower the value that the message names;
    ``docs/security.md`` lists the limits.
  - A file is refused if it has more than 2000 objectives, weights that add up to more than 100 000, or an expression of
    more than 1000 characters. Remove objectives, divide the weights, or shorten the expression.
bugfixes:
  - YAML that aliases nest too deeply, deeply nested expressions, and Lima options or prices such as ``inf`` are refused
    with one sentence.
  - The estimate of disk space counts the churn that a step's ``with`` sets.
