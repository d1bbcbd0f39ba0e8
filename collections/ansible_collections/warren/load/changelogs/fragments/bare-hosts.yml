---
minor_changes:
  - >-
    Role ``generator``, module ``python_libraries`` - hosts that send load or run hollow workers need Python 3.10 or newer and nothing else: no pip, no
    virtual environment, no way to a package index. The controller fetches what they need once for all hosts of a kind, and copies it.
  - >-
    ``warren_load_wheels`` names a folder of wheels, for a controller that reaches no package index.
