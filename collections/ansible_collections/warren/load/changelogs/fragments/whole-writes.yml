---
minor_changes:
  - >-
    Every load test and small round updates and deletes its canaries, and compares the whole record after each write. A build with a stale cache,
    a dropped field or an early answer to a delete now fails ``wrong-replies``.
  - >-
    The new objective ``side-effects`` fails a ``scale``, ``rolling_update``, ``delete`` or ``kill_containers`` step that changed another field,
    service or container.
  - The new phase ``delete`` deletes the ``temporary`` kinds of a services file. ``scale`` and ``rolling_update`` leave out a ``bystander``.
  - >-
    ``kill_containers`` picks a container of a global service if there is one, and ends another with SIGTERM. The image of ``busybox_image.py``
    exits with code 0 on that signal.
  - The small load of ``qualify.yml`` has services that differ, and its lists of canaries have 300.
