---
breaking_changes:
  - >-
    A manager on your host admits the addresses that the listed hosts and the controller have, and that of the controller's direct login.
    Give the address of any other client, such as a worker behind NAT, in ``warren_load_access_from``.
  - >-
    The managers' firewall needs Linux 5.13. Upgrade an older host, or set ``warren_load_access_from=all`` if no stranger reaches it.
  - >-
    ``cluster-status.yml`` and ``diagnose.yml`` fail if a manager that the playbooks started on your host has no firewall. Repeat ``cluster-up.yml``.
  - >-
    Release 0.11.0 cannot read the new firewall. Upgrade all controllers of a cluster together.
security_fixes:
  - A reload of the host's firewall, or an IPv6 server on port 8080, no longer opens a manager's API.
bugfixes:
  - The managers' firewall works with the ``nft`` of Ubuntu 22.04 and for a Mac behind NAT, and leaves your own servers open.
  - A client that cannot reach a running manager is told what is admitted, and what else may be in the way.
  - Advice to stop or wipe something needs evidence, and says what is lost.
