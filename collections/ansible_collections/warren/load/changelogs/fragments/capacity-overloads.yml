---
bugfixes:
  - An overload no longer counts against a smaller size of a capacity search. If the run started the cluster, each smaller
    size gets a new one. Otherwise a miss after an overload is ``inconclusive``.
  - A capacity search reports that the cluster held nothing only if it tried the smallest size. Otherwise
    ``capacity.holds`` is null, and the objective ``capacity-found``, which now reads ``capacity.bracket``, is ``inconclusive``.
