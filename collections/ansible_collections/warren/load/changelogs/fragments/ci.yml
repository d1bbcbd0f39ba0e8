---
security_fixes:
  - "``ab.yml`` and ``repeat.yml`` no longer write the environment and the ``-e`` options, which can hold secrets, to a temporary file."
minor_changes:
  - "``ab.yml`` and ``repeat.yml`` no longer need ansible-runner."
  - The GitHub action ``.github/actions/load-test`` runs a load test or a comparison in one step. The example workflows use it, and no longer build Warren.
bugfixes:
  - The example workflow for pull requests needs no repository variable, so it works for forks.
  - The documented ``ansible-navigator`` command uses the image that was just built.
