---
breaking_changes:
  - >-
    ``make setup`` no longer installs google-re2, and so works on macOS 14 and Alpine. Run ``pip install google-re2`` to give ``profile-view.yml``
    a regular expression other than a name with dots, or a profile that has ``drop_frames``.
  - >-
    New Lima VMs have Ubuntu 26.04, and new cloud hosts Debian 13. To keep the earlier systems, set ``lima_hosts_image=ubuntu-24.04`` or
    ``warren_load_machine_image=debian-12``. An Intel Mac before macOS 15.5 needs the former.
minor_changes:
  - The host key of a Lima VM is checked if Lima 2.3 or later has pinned it.
  - The example workflows use the latest runners and actions, and the action also finds a runner's ``python3.15``.
bugfixes:
  - Sandboxes that start at the same moment no longer choose the same ports or addresses.
  - The example workflow ``linux-netns.yml`` sets up the Python that its charts need. Copy it again.
  - A host name in ``warren_load_endpoint`` or in the inventory can no longer crash a task on macOS.
