---
minor_changes:
  - A wait ends after 60 s if Warren keeps listing containers as pending that hollow workers have reported as running.
bugfixes:
  - A canary's call that hangs or times out fails ``calls-refused``, unless an election, a fault, a capacity search or a busy host explains it.
  - Canaries, probe services and claims are written to only by an id that a read has shown under their name.
  - If a reply has somebody else's service, only its name is stored.
