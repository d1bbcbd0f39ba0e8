---
minor_changes:
  - If a cluster that the playbooks start demands a client certificate, they request one. Hollow workers present it, or the user's own.
  - With ``manager-join`` in ``warren_load_fixed``, the roles start several managers with TLS.
  - Starting a node no longer depends on the wording of Warren's log and help.
  - process - the message of a failed start quotes the program's error.
