---
bugfixes:
  - The anatomy no longer widens its bounds by a clock offset that was already corrected.
