---
bugfixes:
  - hosts-up - ``lima_hosts_start_timeout`` also applies to the wait for a VM's IP address. Lima killed slow VMs after 2 minutes.
