---
argument_specs:
  main:
    short_description: Create the cloud hosts
    description:
      - Lists the hosts that do not exist yet and what they will cost, asks for confirmation, and creates them with
        their network and firewall rules.
      - The settings and the inventory file determine the number, type, location and expiry time of the hosts. Role P(warren.load.cluster#role) describes the
        settings.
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
