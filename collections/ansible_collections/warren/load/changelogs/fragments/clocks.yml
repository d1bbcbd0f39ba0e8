---
bugfixes:
  - >-
    The samples and profiles of every host are converted to the generator's clock. If clocks differed by a few seconds, memory, crashes and
    trends were not judged, so such a run passed, and can now fail. Charts, peaks and the ages of heartbeats are corrected too.
  - >-
    With ``warren_load_endpoint``, a load test samples the inventory's managers and workers if they belong to that cluster, and names the others. It
    ignored them, so a run that passed can now fail on their memory, crashes or containers, or be refused because the load does not fit them.
  - With ``warren_load_endpoint``, ``cluster-down.yml`` stops nothing on the inventory's managers and workers.
