---
minor_changes:
  - >-
    As root in the sandbox, ``ab.yml`` runs both programs side by side, on alternate calls of one schedule, for as many rounds as fit in 5 minutes.
    Other hosts, and loads that saturate or inject faults, still run one after the other. The report says which method was used, and why.
  - A side-by-side comparison takes profiles by default, shows the CPU of background work apart from the CPU per call, and fails if only the new program stalls.
