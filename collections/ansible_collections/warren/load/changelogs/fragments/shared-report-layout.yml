---
minor_changes:
  - >-
    Comparisons and histories now use the same terminal, Markdown and HTML layout as the report of a run. Their content, file names, JSON and
    JUnit names are unchanged.
