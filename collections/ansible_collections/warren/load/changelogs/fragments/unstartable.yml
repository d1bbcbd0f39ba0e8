---
minor_changes:
  - >-
    qualify.yml - The row "Warren's own worker" also tries images that fail at a container's creation or start. A build that still lists such a
    container as pending or running after 30 s now fails, by the new objective ``start-failures``.
  - >-
    qualify.yml - The part ``worker`` is shorter, because it kills containers while others are stopping.
  - >-
    scale - With ``stop_timeout: 0``, the module does not wait for the old containers.
