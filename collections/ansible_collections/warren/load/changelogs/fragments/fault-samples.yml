---
bugfixes:
  - report - the objectives of fault runs count elections, outages, workers and services. They called all of them calls.
