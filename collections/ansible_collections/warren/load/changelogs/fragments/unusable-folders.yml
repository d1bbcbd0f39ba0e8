---
bugfixes:
  - A read-only state folder or home folder on a host gets one sentence with the remedy that fits.
