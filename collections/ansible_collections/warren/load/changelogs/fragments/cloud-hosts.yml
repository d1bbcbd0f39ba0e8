---
minor_changes:
  - hosts_up - on AWS and Hetzner, log in to the first manager before creating the other hosts.
bugfixes:
  - hosts_up - log in with the key that ``warren_load_ssh_public_key`` names. Later playbooks remember that key.
