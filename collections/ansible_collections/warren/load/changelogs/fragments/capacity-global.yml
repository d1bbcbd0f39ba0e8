---
minor_changes:
  - >-
    capacity - accepts global services, so ``dimension=nodes`` finds how many nodes a manager holds with a given number
    of containers on each. A size fails with the new cause ``duplicates`` if a node has two containers of one of them.
bugfixes:
  - >-
    capacity - a size no longer inherits container records that Warren retired during the overload of a larger size. If
    the records cannot be removed, the search ends and says so.
  - capacity - a size has the same mix of service kinds, whichever sizes were tried before it.
