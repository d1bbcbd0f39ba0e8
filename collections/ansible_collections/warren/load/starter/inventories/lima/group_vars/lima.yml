---
# Lima's user may become root without a password. Only root can start Warren, and read what it writes.
ansible_become: true
# An emulated VM may take half a minute until sudo answers. Lima's ports are on this machine, so nothing else waits longer.
ansible_ssh_timeout: 60
