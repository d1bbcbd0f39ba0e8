---
minor_changes:
  - >-
    qualify - the new part ``features`` tries ports, the proxy, DNS, limits, volumes, health checks, restart policies, updates, stored records,
    the command line and a restart. Eleven more defects of v1.6.0 are known.
  - Summaries and reports give each known defect a title, and list the worst first.
