---
bugfixes:
  - >-
    The samples and profiles of every host are converted to the generator's clock. If clocks differed by a few seconds, memory, crashes and
    trends were not judged, so such a run passed, and can now fail. Charts, peaks and the ages of heartbeats are corrected too.
