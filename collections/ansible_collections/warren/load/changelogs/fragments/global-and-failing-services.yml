---
minor_changes:
  - >-
    services file - a kind can have ``mode: global``, which puts one container on each ready node. ``mode: global`` in a Warren
    manifest now takes effect.
  - >-
    services file - a kind can have ``failing: true``. The report gives its replacements and leaked records per minute, and the
    new objective ``failed-records`` fails if records leak.
