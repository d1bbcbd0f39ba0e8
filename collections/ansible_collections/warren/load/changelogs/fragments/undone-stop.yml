---
bugfixes:
  - "``qualify.yml`` no longer fails v1.6.0 if a heartbeat keeps an old replica alive during the update. That is part of the defect ``rolling-update``."
