#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create or remove hosts in network namespaces."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _netns
short_description: (internal) Create or remove hosts in network namespaces
author: warren.load contributors (@warren-load)
description: Internal.
options:
  state:
    description: Create the missing hosts, remove all of the network, or list those of all networks.
    type: str
    choices: [present, absent, queried]
    default: present
  name:
    description: Name of the hosts' network.
    type: str
    default: warren
  directory:
    description: The folder that contains the state files of the networks and the private folders of the hosts.
    type: path
    default: /var/lib/warren-load-netns
  owner:
    description: The owner of the hosts. Another owner's network is refused.
    type: str
  range:
    description: The hosts' addresses in CIDR notation, or V(auto).
    type: str
    default: 10.213.0.0/16
  managers:
    description: Names of hosts for managers.
    type: list
    elements: str
    default: []
  workers:
    description: Names of hosts for workers.
    type: list
    elements: str
    default: []
  generators:
    description: Names of hosts for load generators.
    type: list
    elements: str
    default: []
  latency:
    description: Delay in milliseconds that is added to every packet that a host sends.
    type: float
    default: 0
  loss:
    description: Percentage of outgoing packets that are dropped on each host.
    type: float
    default: 0
  containers:
    description: Whether the worker hosts will run containers.
    type: bool
    default: false
"""

EXAMPLES = "\n# Internal.\n"


from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.netns import model, netns_hosts
from ..module_utils.node.netns.model import HostChanges
from ..module_utils.node.state import state_folder
from ..module_utils.records import defaults

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["present", "absent", "queried"], "default": "present"},
    "name": {"type": "str", "default": defaults.NETNS_NAME},
    "directory": {"type": "path", "default": defaults.NETNS_DIRECTORY},
    "owner": {"type": "str"},
    "range": {"type": "str", "default": "10.213.0.0/16"},
    "managers": {"type": "list", "elements": "str", "default": []},
    "workers": {"type": "list", "elements": "str", "default": []},
    "generators": {"type": "list", "elements": "str", "default": []},
    "latency": {"type": "float", "default": 0},
    "loss": {"type": "float", "default": 0},
    "containers": {"type": "bool", "default": False},
}


def main() -> None:
    module = AnsibleModule(
        argument_spec=ARGUMENTS,
        required_if=[("state", "present", ["owner"]), ("state", "absent", ["owner"])],
        supports_check_mode=True,
    )
    params = module.params
    location = (params["directory"], params["name"])
    outcome = HostChanges()
    try:
        if params["state"] == "present":
            hosts = {name: group for group in model.GROUPS for name in params[group]}
            spec = model.NetworkSpec(
                params["owner"], params["range"], hosts, params["latency"], params["loss"], params["containers"]
            )
            outcome = netns_hosts.up(*location, spec, check_mode=module.check_mode)
        elif params["state"] == "absent":
            outcome = netns_hosts.down(*location, params["owner"], check_mode=module.check_mode)
        networks = model.list_networks(params["directory"])
    except (model.NetnsError, state_folder.StateFolderError) as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"The hosts could not be set up: {error.filename or 'system'}: {error.strerror}.")
    module.exit_json(
        changed=outcome.changed,
        made=outcome.made,
        repaired=outcome.repaired,
        removed=outcome.removed,
        hosts=[
            {"network": name, "owner": network.owner, "running": host.is_running}
            | {"name": host.name, "group": host.group, "address": host.address}
            for name, network in networks.items()
            for host in network.hosts.values()
            if name == params["name"] or params["state"] == "queried"
        ],
    )


if __name__ == "__main__":
    main()
