---
bugfixes:
  - The results name the version and the SHA-256 of a build whose manager does not start.
  - A crash's stack omits ``main.main`` and the libraries that only called Warren's code, such as cobra and gRPC.
  - If a node or a call fails while the cluster starts, the report quotes the manager's errors instead of its last lines.
  - Further errors that v1.6.0 logs while it stops a container, such as ``container not created``, count as the known
    defect ``stop-reports`` and give no warning.
