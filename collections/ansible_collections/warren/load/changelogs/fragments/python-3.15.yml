---
breaking_changes:
  - The controller needs Python 3.15 and ansible-core 2.22. Install Python 3.15. In a checkout, ``make`` then replaces
    ``.venv``; elsewhere, install ``ansible-core>=2.22`` and the libraries with that Python. Hosts still need only
    Python 3.9, or 3.10 for generators and hollow workers. In place of ``make test-long PART=pythons``,
    run ``make test-pythons``.
