---
bugfixes:
  - "An installed collection no longer crashes while it reads the settings if the current folder has been deleted."
  - "A list or mapping with an integer of over 4300 digits is refused like any other wrong value of a setting, without a traceback."
