---
minor_changes:
  - A run's summary has one block for each cause, with its evidence, its effects and one next step. The reports and JUnit messages have the same blocks.
  - The summary lists the main objectives in one column and counts the other checks. It is no longer limited to 40 lines.
  - Objectives take the keys ``family``, ``if_missed`` and ``folded``. In ``results.json``, objectives, findings and failed phases name their family.
  - The objective ``no-leftover`` has the label "Left after cleanup". Its id and JUnit name are unchanged.
bugfixes:
  - The line ``Failed Creations`` counts what its objective counts, and ``Service Creation Rate`` says which creations it describes.
