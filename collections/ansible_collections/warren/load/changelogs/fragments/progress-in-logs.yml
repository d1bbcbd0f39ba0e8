---
bugfixes:
  - Progress reaches pipes and CI logs at once, not at the end of the phase.
  - A slow cleanup shows its steps, and the controller no longer gives up while it takes them.
