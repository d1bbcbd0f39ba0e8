---
bugfixes:
  - >-
    Playbooks name the hosts that they cannot reach or read, in one line for each reason. ``cluster-status.yml``, ``cleanup.yml`` with an endpoint and
    refused load tests said nothing about them, and other messages gave no reason, or one host's reason for all. Exit codes are unchanged.
  - With ``warren_load_endpoint``, ``diagnose.yml`` marks the checks of the listed hosts as unknown, because it does not inspect them.
