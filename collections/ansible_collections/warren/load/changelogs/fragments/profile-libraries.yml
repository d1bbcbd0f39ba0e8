---
breaking_changes:
  - The controller reads Go profiles with the libraries ``protobuf`` and ``google-re2``. To upgrade, run the README's ``pip install`` again.
