# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: netns
short_description: List network namespace hosts as inventory hosts
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Lists the hosts that the playbook C(hosts_up) created, in the groups C(managers) and C(workers), with their
    address (C(ansible_host), C(warren_load_node_address)) and their connection settings.
  - The group C(generators) contains the generators that were created. If there are none, it contains this machine,
    which reaches the hosts over one network interface.
  - The name of the inventory file must end in C(netns.yml) or C(netns.yaml).
extends_documentation_fragment:
  - ansible.builtin.constructed
options:
  plugin:
    description: The name of this plugin.
    type: str
    required: true
    choices: [warren.load.netns]
  name:
    description:
      - Name of the network that the hosts are on, at most 12 lower-case letters, digits and dashes.
      - Every host gets this value as the variable C(warren_load_netns_name), so that the playbooks create their hosts
        in this network.
    type: str
    default: warren
    env:
      - name: WARREN_LOAD_NETNS_NAME
  directory:
    description:
      - The folder that stores the state of the networks and their hosts.
      - Every host gets this value as the variable C(warren_load_netns_directory).
    type: path
    default: /var/lib/warren-load-netns
    env:
      - name: WARREN_LOAD_NETNS_DIRECTORY
"""

EXAMPLES = r"""
# inventories/netns/netns.yml
plugin: warren.load.netns

# A second network of hosts beside the first. Give it another warren_load_netns_range, too.
---
plugin: warren.load.netns
name: blue
"""

import sys

from ansible.plugins.inventory import BaseInventoryPlugin, Constructable

from ..module_utils.node.netns import model
from ..module_utils.records import defaults
from ..plugin_utils.ansible_glue.ansible_compat import DataLoader, InventoryData


class InventoryModule(BaseInventoryPlugin, Constructable):
    NAME = "warren.load.netns"

    def verify_file(self, path: str) -> bool:
        """Return whether ``path`` is a readable file whose name ends in netns.yml or netns.yaml."""
        return bool(super().verify_file(path)) and path.endswith(("netns.yml", "netns.yaml"))

    def parse(self, inventory: InventoryData, loader: DataLoader, path: str, cache: bool = True) -> None:
        """Add localhost and the network's namespace hosts to the inventory."""
        super().parse(inventory, loader, path, cache)
        self._read_config_data(path)
        name, directory = str(self.get_option("name") or defaults.NETNS_NAME), str(self.get_option("directory"))
        for group in model.GROUPS:
            inventory.add_group(group)
        inventory.set_variable("all", "warren_load_netns_name", name)
        inventory.set_variable("all", "warren_load_netns_directory", directory)
        inventory.add_host("localhost")
        self._set_host_variables(
            "localhost", {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        )
        try:
            network = model.read(directory, name)
        except model.NetnsError as error:
            self.display.warning(str(error))  # do not fail, so that the hosts-down playbook can still run
            network = None
        hosts = list(network.hosts.values()) if network else []
        if not any(host.group == "generators" for host in hosts):
            inventory.add_host("localhost", group="generators")
        for host in hosts:
            inventory.add_host(host.name, group=host.group)
            variables = {
                "ansible_connection": "warren.load._netns",
                "ansible_host": host.address,
                "ansible_netns_directory": directory,
                "ansible_netns_host": host.name,
                "ansible_netns_network": name,
                "ansible_pipelining": True,
                "ansible_python_interpreter": sys.executable,
                "warren_load_node_address": host.address,
            }
            self._set_host_variables(host.name, variables)
            strict = self.get_option("strict")
            self._set_composite_vars(self.get_option("compose"), variables, host.name, strict=strict)
            self._add_host_to_composed_groups(self.get_option("groups"), variables, host.name, strict=strict)
            self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, host.name, strict=strict)

    def _set_host_variables(self, host: str, variables: dict[str, object]) -> None:
        for key, value in variables.items():
            self.inventory.set_variable(host, key, value)
