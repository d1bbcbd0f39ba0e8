---
minor_changes:
  - Each host keeps the collection's code in its state folder, so a module is no longer sent and compiled for every task. A phase needs fewer SSH sessions.
