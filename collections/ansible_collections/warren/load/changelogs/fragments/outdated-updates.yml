---
bugfixes:
  - A rolling update that ends with the old image in a few services counts as the defect ``rolling-update``, also on a busy host.
