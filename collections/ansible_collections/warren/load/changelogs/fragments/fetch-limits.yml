---
bugfixes:
  - Files from hosts are limited to 256 MB, and their archives hold only plain files without control characters.
