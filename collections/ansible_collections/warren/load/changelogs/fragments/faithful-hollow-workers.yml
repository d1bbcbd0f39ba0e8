---
minor_changes:
  - >-
    ``warren_load_repairs`` accepts ``reply-size``, ``stop-reports`` and ``reconnect``, which lift limits of hollow workers, also with a real manager.
    A failure that rests on one of these limits names its repair, and the command that confirms it with real workers.
bugfixes:
  - >-
    Hollow workers no longer hide the limits of Warren's worker. They reject a reply above 4 MiB, forget a stopped container after 2 s, back off between
    attempts to reconnect, keep reporting containers without a record, and have one connection each. Runs that passed only with the kinder workers now fail.
  - An unknown name in ``warren_load_repairs`` is refused before anything starts.
