---
bugfixes:
  - A rolling update that ends with the old image in a few services counts as the defect ``rolling-update``, also on a busy host.
  - A busy host no longer excuses a manager that acknowledges the starts of containers, but never lists them.
