---
minor_changes:
  - The objective ``managers-agree`` fails a run with several managers if they have different services or containers before the deletes.
