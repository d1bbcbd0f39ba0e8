---
minor_changes:
  - Role ``containerd`` - installs containerd and runc on hosts that ``hosts_up`` created, and on others with ``warren_load_install_runtime=true``.
  - Module ``program`` - refuses a build for another operating system before it is copied, and names the command that builds the right one.
