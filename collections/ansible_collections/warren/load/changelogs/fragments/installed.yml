---
minor_changes:
  - "``ansible-playbook warren.load.init`` writes ``ansible.cfg``, inventories, playbooks and an example into the current directory. It overwrites nothing."
  - "``ansible-playbook load-medium.yml`` and the other load tests work at the root of the repository."
  - quiet callback - gives the same output without ``ansible.cfg`` as with it.
bugfixes:
  - An inventory that is missing, broken or empty no longer falls back to the simulator. The playbook fails with exit code 2.
  - A refused load test publishes the verdict ``error`` with ``set_stats``, and writes ``results/junit.xml`` without the ``junit`` callback too.
  - Red JUnit cases have the report attached, with a path that GitLab can resolve.
  - The execution environment installs Python before ansible-builder needs it.
  - On Intel Macs, ``make setup`` and the macOS workflow no longer build cryptography or Lima from source.
