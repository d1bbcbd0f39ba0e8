---
bugfixes:
  - create - the phase no longer ends with a math error when several replies arrive during one stall of the generator.
