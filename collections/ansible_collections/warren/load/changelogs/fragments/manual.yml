---
minor_changes:
  - The manual is shorter. ``docs/clouds.md`` replaces the three cloud guides, and ``docs/hosts.md`` those on Lima and network namespaces.
  - "``ARCHITECTURE.md`` in the repository replaces ``docs/architecture.md``, and ``docs/objectives.md`` lists the measurement paths."
  - "``docs/settings.md`` starts with the twelve settings that most people need."
