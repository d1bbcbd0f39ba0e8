---
bugfixes:
  - A run no longer finds ``placement`` absent if every service starts at the same node or a worker stays unused, nor
    ``rolling-update`` if a service lacked two replicas at once.
