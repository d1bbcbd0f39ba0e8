---
minor_changes:
  - hosts_up - on AWS and Hetzner, check collection versions, provider limits, the Warren binary, manager count and worker memory before creating anything.
  - hosts_up - create cloud hosts in batches and wait out API throttling.
  - hosts_down - on AWS and Hetzner, continue after errors and list what still costs money.
  - plan - refuse a run that would outlast its AWS hosts.
bugfixes:
  - aws_hosts - hosts expire even after a reboot, and ``warren_load_zone`` applies to a second ``hosts_up``.
  - hetzner_hosts - require hetzner.hcloud 6.4.0, since older versions cannot list or remove servers.
  - hetzner_hosts - find the caller's IPv4 address on a machine that prefers IPv6.
  - hosts_down, hosts_list - no longer require an SSH key.
