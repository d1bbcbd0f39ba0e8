---
bugfixes:
  - A soak of several days keeps its samples and its journal. Their limit is now 4096 MB each, and the controller
    fetches, masks and charts them in blocks, so its memory no longer grows with them.
  - The playbooks ``report``, ``compare`` and ``history`` limit the size, the lines and the nesting of each stored file,
    and name the file and the limit if it is exceeded.
  - Between steps, a run fetches and parses only the new lines of its journal.
  - One line with a word such as ``key``, or with a time that ends in ``7Z``, no longer slows the masking of a whole log.
  - The playbook ``compare`` no longer reads every renamed run again for each run that is named.
