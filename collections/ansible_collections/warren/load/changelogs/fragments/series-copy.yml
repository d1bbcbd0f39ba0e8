---
bugfixes:
  - The runs of a series see all hosts, groups, facts and variables of the playbook that starts it. The hosts that a run adds get their groups' variables.
  - The variables of hosts that take no part are neither evaluated nor decrypted, and ``--limit`` keeps the hosts that a playbook adds.
  - A connection variable may be ``omit``.
  - Settings that refer to other settings, and the JUnit callback, read the value that was evaluated at the start. No value is written to disk for that.
