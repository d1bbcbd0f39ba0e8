---
bugfixes:
  - Nested, numeric and partly masked secrets are removed, and repetitive text no longer stalls the masking.
