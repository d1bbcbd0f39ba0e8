---
minor_changes:
  - api-throughput - a call takes about half the generator's CPU that it took, so one generator reaches higher rates.
bugfixes:
  - The samples of creates and of containers have a Unix time, as those of other calls do.
