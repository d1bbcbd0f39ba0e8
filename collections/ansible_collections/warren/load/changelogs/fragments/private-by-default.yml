---
minor_changes:
  - New files and names in ``module_utils`` and ``plugin_utils`` are private, whether or not their docstring says so. Names that a release offered stay public.
