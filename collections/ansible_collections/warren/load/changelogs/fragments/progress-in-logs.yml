---
bugfixes:
  - Progress reaches pipes and CI logs at once, not at the end of the phase.
