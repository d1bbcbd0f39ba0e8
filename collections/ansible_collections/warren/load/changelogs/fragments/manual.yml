---
minor_changes:
  - The manual is shorter. ``docs/clouds.md`` replaces the three cloud guides, and ``docs/hosts.md`` those on Lima and network namespaces.
  - "``docs/settings.md`` starts with the twelve settings that most people need."
