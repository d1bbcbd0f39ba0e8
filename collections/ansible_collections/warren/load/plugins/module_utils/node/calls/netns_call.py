# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, list or remove hosts in network namespaces."""

from __future__ import annotations

import typing as t

from ...records import defaults
from ..netns import model, netns_hosts
from ..netns.model import HostChanges
from ..state import state_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["present", "absent", "queried"], "default": "present"},
    "name": {"type": "str", "default": defaults.NETNS_NAME},
    "directory": {"type": "path", "default": defaults.NETNS_DIRECTORY},
    "owner": {"type": "str"},  # another owner's network is refused
    "range": {"type": "str", "default": "10.213.0.0/16"},  # in CIDR notation, or `auto`
    "managers": {"type": "list", "elements": "str", "default": []},
    "workers": {"type": "list", "elements": "str", "default": []},
    "generators": {"type": "list", "elements": "str", "default": []},
    "latency": {"type": "float", "default": 0},  # milliseconds that are added to every packet that a host sends
    "loss": {"type": "float", "default": 0},  # the percentage of outgoing packets that each host drops
    "containers": {"type": "bool", "default": False},  # whether the workers will run containers
}
REQUIRED_IF = [("state", "present", ["owner"]), ("state", "absent", ["owner"])]


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    location = (params["directory"], params["name"])
    outcome = HostChanges()
    try:
        if params["state"] == "present":
            hosts = {name: group for group in model.GROUPS for name in params[group]}
            spec = model.NetworkSpec(
                params["owner"], params["range"], hosts, params["latency"], params["loss"], params["containers"]
            )
            outcome = netns_hosts.up(*location, spec, check_mode=check_mode)
        elif params["state"] == "absent":
            outcome = netns_hosts.down(*location, params["owner"], check_mode=check_mode)
        networks = model.list_networks(params["directory"])
    except (model.NetnsError, state_folder.StateFolderError) as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        problem = f"{error.filename or 'system'}: {error.strerror}"
        return {"failed": True, "msg": f"The hosts could not be set up: {problem}."}
    return {
        "changed": outcome.changed,
        "made": outcome.made,
        "repaired": outcome.repaired,
        "removed": outcome.removed,
        "hosts": [
            {"network": name, "owner": network.owner, "running": host.is_running}
            | {"name": host.name, "group": host.group, "address": host.address}
            for name, network in networks.items()
            for host in network.hosts.values()
            if name == params["name"] or params["state"] == "queried"
        ],
    }
