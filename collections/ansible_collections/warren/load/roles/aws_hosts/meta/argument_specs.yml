---
argument_specs:
  main:
    short_description: Create the cloud hosts
    description:
      - Shows the missing hosts and their cost, asks for confirmation, and creates them with their network and firewall
        rules.
      - The settings (see role P(warren.load.cluster#role)) and the inventory file determine their number, type,
        location and expiry.
    options: {}
  list:
    short_description: Show all hosts
    description:
      - Lists the hosts of all clusters on AWS, and marks expired ones.
    options: {}
  down:
    short_description: Remove the cloud hosts
    description:
      - Asks for confirmation, then removes this inventory's hosts and everything that was created with them.
    options: {}
