# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages that keep strangers from the managers on a user's hosts, since Warren's API has no authentication.

A manager's ports are restricted before it starts. Any later playbook first admits its own controller and hosts.
Workers listen only on loopback.
"""

from __future__ import annotations

import typing as t
from pathlib import Path

from ....module_utils.node.network.firewall import Firewall
from ....module_utils.node.system import commands
from ....module_utils.text.units import truncate_list
from ...ansible_glue import connections
from ...deploy import program_sources
from ...display.host_names import folded
from ...settings.cluster import access
from ...settings.cluster.inventory import HOLLOW_GROUP, Login
from ...settings.follow_up import advise
from ..stage_host import StageError, require_success

if t.TYPE_CHECKING:
    from ..run import Run
    from ..stage_host import StageHost
    from ..state import Result

INGRESS_PORTS = ("0.0.0.0:8000", "0.0.0.0:8443")  # Warren opens the second once it has a certificate
CLEAN_UPS = ("cleanup", "cluster-down")
INSPECTIONS = ("cluster-status", "diagnose")
MAX_SHOWN = 8  # addresses in a message


def _login(run: Run, name: str) -> Login:
    return t.cast(Login, run.variables.of_host(name, "cluster_login") or {})


def _found(run: Run) -> list[str]:
    """Return the managers' hosts on which a firewall of ours was found."""
    exposed, logins = run.settings["_exposed"], run.settings["logins"]
    local = [name for name in exposed if name not in logins]
    remote = [name for name in exposed if _login(run, name).get("_has_firewall")]
    return [*remote, *(local if local and Firewall.all() else ())]


def existing(run: Run) -> list[str]:
    """Return the managers' hosts that have a firewall, or on which a missing one must be reported."""
    if run.variables.get("settings_playbook") in INSPECTIONS:
        return [name for name in run.settings["_exposed"] if "_trouble" not in _login(run, name)]
    return _found(run)


def admit(run: Run, host: StageHost) -> Result:
    """Admit this playbook's clients to the firewalls that earlier playbooks left on this host."""
    reply = _call(run, host, "admitted", [row["api_address"] for row in run.settings["managers"]])
    if run.variables.get("settings_playbook") not in CLEAN_UPS:  # they stop nodes without their API
        _require(run, reply)
    return {"changed": reply.get("changed", False)}


def _is_needed(run: Run) -> bool:
    """Return whether this host's manager needs a firewall. Its own variables decide, as they do about its start."""
    settings = run.settings
    is_exposed = settings["ours"] and run.host in settings["_exposed"] and run.host in settings["manager_hosts"]
    return is_exposed and not settings["_admits_all"]


def check(run: Run, host: StageHost) -> None:
    """Record what prevents the firewall of this host's manager."""
    if _is_needed(run) and run.host not in _found(run):
        arguments = {"state": "present", "pid_file": _pid_file(run), "networks": run.settings["access_from"]}
        reply = host.call("_firewall", arguments, check_mode=True)
        if reply.get("failed") and not reply.get("unreachable"):  # the start reports an unreachable host
            run.state.firewall_obstacles[run.host] = reply["msg"]


def refusal(run: Run) -> str:
    """Return why a manager's ports cannot be restricted, or ""."""
    obstacles = dict(run.state.firewall_obstacles)
    first = next(iter(obstacles.values()), "")
    return first and _refusal([name for name, obstacle in obstacles.items() if obstacle == first], first)


def _refusal(hosts: list[str], obstacle: str) -> str:
    return (
        f"Warren's API has no authentication, and its ports cannot be restricted on {folded(hosts)}, because "
        f"{obstacle}, or set warren_load_access_from={access.ALL} if no stranger can reach that network."
    )


def _require(run: Run, reply: Result) -> None:
    if reply.get("failed") and not reply.get("unreachable"):
        raise StageError(reply["msg"] if reply.get("_is_address") else _refusal([run.host], reply["msg"]))
    require_success(reply)


def restrict(run: Run, host: StageHost) -> Result:
    """Close the addresses on which this host's manager listens, or can listen, to all but the cluster's clients."""
    if not _is_needed(run):
        return {}
    settings = run.settings
    digests, downloads = run.variables.get("warren_load_binary_sha256"), Path(settings["programs_dir"])
    has_ingress = program_sources.dialect_of(settings["binary"], digests, downloads) != "tasks"
    ports = [str(settings["me"][name]) for name in ("api_address", "raft_address", "http_address")]
    reply = _call(run, host, "present", [*ports, *(INGRESS_PORTS if has_ingress else ())])
    _require(run, reply)
    return {"changed": reply["changed"]}


def _call(run: Run, host: StageHost, state: str, ports: list[str]) -> Result:
    """Admit the clients, record the module's reply, and print what is admitted if that has changed."""
    clients, networks = _clients(run), run.settings["access_from"]
    arguments = {"state": state, "pid_file": _pid_file(run), "ports": ports, "hosts": clients, "networks": networks}
    reply, earlier = host.call("_firewall", arguments), run.state.firewalls.get(run.host, {})
    admitted = reply.get("admitted", [])
    # What the user gave, and this machine, come first: the list may be cut.
    ranks = {address: rank for rank, address in enumerate(clients)}
    reply["admitted"] = sorted(admitted, key=lambda address: ranks.get(address, -1))
    run.state.firewalls[run.host] = reply
    if admitted and reply["changed"] and reply["admitted"] != earlier.get("admitted"):
        host.say(_admission(run.host, reply["admitted"]))
    return reply


def _clients(run: Run) -> list[str]:
    """Return the address of the controller's login on this host, and those of the controller and the listed hosts."""
    listing = commands.output(["/bin/sh", "-c", access.LIST_ADDRESSES])
    found = [*_login(run, run.host).get("_client", ()), *access.addresses_in(listing)]
    for group in ("generators", "managers", HOLLOW_GROUP, "workers"):
        for name in run.variables.group(group):
            found += _login(run, name).get("_addresses") or _listed_address(run, name)
    return list(dict.fromkeys(found))


def _listed_address(run: Run, name: str) -> list[str]:
    """Return the address that the inventory gives for a host that did not report its own."""
    variables = run.variables.raw("hostvars")[name]
    return access.usable([variables.get("warren_load_node_address") or connections.of(variables).address or name])


def _admission(name: str, admitted: list[str]) -> str:
    return f"Warren's ports on {name} answer only {truncate_list(admitted, MAX_SHOWN)}."


def admissions(run: Run) -> list[str]:
    """Return a sentence for each manager with a firewall, that says what it admits."""
    replies = sorted(run.state.firewalls.items())
    return [_admission(name, reply["admitted"]) for name, reply in replies if reply["admitted"]]


def unguarded(run: Run) -> dict[str, str]:
    """Return ``what`` and ``remedy`` if a running manager of ours has lost its firewall, or else {}."""
    labels = {name: reply["unguarded"] for name, reply in run.state.firewalls.items() if "unguarded" in reply}
    if not labels:
        return {}
    program = {} if run.settings["ours"] else {"warren_load_binary": next(iter(labels.values()))["binary"]}
    return {
        "what": f"The firewall of {folded(sorted(labels))} is gone, so Warren's API is open to whoever reaches it.",
        "remedy": advise("cluster-up restores it, and leaves the nodes running", "cluster-up", **program),
    }


def to_remove(run: Run) -> list[str]:
    """Return the hosts that may have the firewall of a manager which this playbook has stopped."""
    hosts = {*_found(run), *(name for name, reply in run.state.firewalls.items() if reply["admitted"])}
    if run.variables.get("take_down_run"):
        hosts = {name for name in hosts if run.variables.of_host(name, "manager_stop")}
    return [] if run.settings["endpoint"] else sorted(hosts)


def remove(run: Run, host: StageHost) -> Result:
    """Remove this host's firewall, unless its manager is still there."""
    reply = host.call("_firewall", {"state": "absent", "pid_file": _pid_file(run)})
    if reply.get("failed"):
        raise StageError(f"The firewall on {run.host} cannot be removed, because {reply['msg'].rstrip('.')}.", reply)
    if reply["changed"]:
        run.state.firewalls.pop(run.host, None)
    return {"changed": reply["changed"]}


def _pid_file(run: Run) -> str:
    return f"{run.settings['node_dir']}/pid.json"
