---
bugfixes:
  - load - with ansible-core 2.19, the phases also run if the path of their Python contains a space.
