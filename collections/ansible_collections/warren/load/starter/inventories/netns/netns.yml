---
# Hosts that are network namespaces of this machine: Linux, as root.
#
#   sudo .venv/bin/ansible-playbook -i inventories/netns playbooks/hosts-up.yml -e managers=1 -e workers=10
#
# Two inventories on one machine need different names here.
plugin: warren.load.netns
# name: blue
