---
bugfixes:
  - Running and dead containers are also judged with faults, churn and several rounds.
  - If a host was not watched throughout, Warren's records fill the gap, and the container objectives cannot pass.
  - A death that Warren noticed late is a finding, even if it noticed before the cleanup.
  - Container ids are journaled as soon as they are seen, in runs with faults too.
