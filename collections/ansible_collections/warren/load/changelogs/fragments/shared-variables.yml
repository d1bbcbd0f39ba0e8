---
minor_changes:
  - >-
    A file of variables (``-e @vars.yml``) may hold other playbooks' settings and your own variables. The plan lists the settings that it does not use.
  - An empty ``warren_load_fixed`` means none, and a build may be set for the group ``managers`` alone.
breaking_changes:
  - qualify - a typed size is refused if ``part`` leaves out ``load``, the only part that uses it. Remove the size from the command.
