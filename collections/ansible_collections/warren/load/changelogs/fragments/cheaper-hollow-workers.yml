---
minor_changes:
  - Hollow workers take about half the CPU. The Python that runs them now needs the library hpack, which the playbooks install.
