---
minor_changes:
  - A red run keeps the masked logs of the nodes that it started in ``logs/`` of its results, and its reports link to them.
bugfixes:
  - Logs are masked before they are cut, so that a cut leaves no part of a token.
  - A log's path comes with its host, and a host without logs no longer gets an empty archive.
