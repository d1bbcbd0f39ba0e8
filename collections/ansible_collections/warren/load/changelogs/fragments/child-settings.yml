---
minor_changes:
  - Python 3.15 is supported.
  - A series resumes if a setting is only spelt out or left out, with the same value in effect.
bugfixes:
  - >-
    The runs of ``qualify.yml``, ``ab.yml`` and ``repeat.yml`` get the settings from an import's ``vars`` and from the facts of earlier plays.
    A run that lacks a planned setting is an error, and ``--tags`` gets a warning.
  - A test refuses a setting in the ``group_vars`` beside the playbook that imports it. Ansible drops those, so the test ran without it.
  - A series does not resume with another value in effect, even if that value is the declared default.
  - A bug in this collection is reported as such, with the path of its traceback. Results are called damaged only if they break their schema.
