---
minor_changes:
  - The summary of a comparison shows what changed and what was ruled out. ``-v`` and the files have the table and the method.
  - Comparisons, ``repeat.yml`` and ``history.yml`` give each problem one block, with its evidence and a next step.
  - The heading "Functions that gained" is now "Functions that cost more".
