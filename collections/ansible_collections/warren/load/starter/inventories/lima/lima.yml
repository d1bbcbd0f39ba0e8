---
# The VMs that playbooks/hosts-up.yml made, or others with these names: ansible-inventory -i inventories/lima --graph
# Another LIMA_HOME: set that variable of the environment, for both.
plugin: warren.load.lima
names: [warren-manager-*, warren-worker-*, warren-generator-*]
# Warren's nodes know each other by literal addresses, and only Lima's own network daemon can tell them.
user_v2_addresses: true
compose:
  warren_load_node_address: lima_address
groups:
  # This machine cannot reach the VMs' network, so the first manager sends the load, unless there is a warren-generator-1.
  generators: lima_name == 'warren-manager-1'
