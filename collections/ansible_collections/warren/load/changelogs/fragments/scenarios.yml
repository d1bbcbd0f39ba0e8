---
minor_changes:
  - Playbook ``scenario`` runs a scenario file with your own steps, task files and objectives.
  - The modules of phases take ``step`` and ``run_dir``. A run writes the result of each step to ``steps/``.
  - The defaults of playbooks ``soak``, ``leak_detection`` and ``scheduler_burst``, such as ``profile``, now yield to inventory variables.
bugfixes:
  - Leak detection keeps the samples of every round.
  - A run is no longer green if an objective that the user added gets no value.
