---
bugfixes:
  - Reports and findings no longer show an outage, a leak, a detection time or a total as 0 if it was not measured.
    They show ``not measured`` or ``?`` instead.
