---
bugfixes:
  - >-
    qualify - a row passes only if it passed in every part to which it applies, and shows only the figures of those parts. A failed target shows the
    value that failed.
  - >-
    qualify - a second panic is a problem of its own even if both pass through one library function, or happen at a stop. So is an RPC or a field that
    only a later part finds wrong. One wrong reply in two parts is one problem.
  - >-
    A crash's stack always reaches Warren's own code, and names the folder of each library's file.
  - >-
    capacity - a prediction whose bounds differ more than tenfold is "cannot tell", and its stored value is null.
  - >-
    report - damaged and missing files of samples are named, on the screen and in ``report.html``.
  - >-
    A missing value is no longer taken for 0 in the age of a heartbeat, the number of kept services, the workers that explain a leader's commits, and
    the CPU time of a manager that exited during a round of ``ab.yml``.
