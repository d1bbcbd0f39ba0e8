---
bugfixes:
  - If containerd or runc is missing, the suggested ``apt-get`` command can no longer uninstall Docker.
