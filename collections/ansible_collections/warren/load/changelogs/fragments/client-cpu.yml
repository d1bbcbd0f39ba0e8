---
minor_changes:
  - api-throughput - the generator uses about half as much CPU per call.
bugfixes:
  - The samples of creates and of containers have a Unix time, as those of other calls do.
