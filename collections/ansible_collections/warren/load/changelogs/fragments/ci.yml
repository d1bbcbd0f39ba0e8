---
security_fixes:
  - "``ab.yml`` and ``repeat.yml`` no longer write the environment and the ``-e`` options, which can hold secrets, to a temporary file."
minor_changes:
  - "``ab.yml`` and ``repeat.yml`` no longer need ansible-runner, and ``make setup`` no longer installs it."
