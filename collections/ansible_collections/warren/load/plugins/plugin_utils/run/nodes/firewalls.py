# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages that keep strangers from the managers on a user's hosts, since Warren's API has no authentication.

Before a manager starts, its host records knocks, the cluster's hosts knock, and the ports are restricted to those.
Any later playbook first admits its own controller and generators in the same way. Workers listen only on loopback.
"""

from __future__ import annotations

import typing as t
from pathlib import Path

from ....module_utils.node.network import knocks
from ....module_utils.node.state import state_folder
from ....module_utils.text.units import all_of, truncate_list
from ...deploy import program_sources
from ...display.host_names import folded
from ...settings.cluster import access
from ...settings.cluster.inventory import HOLLOW_GROUP
from ..stage_host import StageError, require_success

if t.TYPE_CHECKING:
    from ..run import Run
    from ..stage_host import StageHost
    from ..state import Result

INGRESS_PORTS = ("0.0.0.0:8000", "0.0.0.0:8443")  # Warren opens the second once it has a certificate
CLEAN_UPS = ("cleanup", "cluster-down")


def existing(run: Run) -> list[str]:
    """Return the managers' hosts whose login found a firewall of ours."""
    logins = {name: run.variables.of_host(name, "cluster_login") or {} for name in run.settings["_exposed"]}
    return [name for name, login in logins.items() if login.get("_has_firewall")]


def generators_to_admit(run: Run) -> list[str]:
    return _remote(run, run.settings["generators"]) if existing(run) else []


def admit_controller(run: Run, host: StageHost) -> Result:
    """Admit the controller and the generators to the firewall that an earlier playbook left on this host."""
    # A clean-up stops nodes without their API, and behind a load balancer only one manager sees a knock.
    is_optional = run.variables.get("settings_playbook") in CLEAN_UPS or run.settings["endpoint"]
    try:
        _admit(run, host, {})
    except StageError:
        if not is_optional:
            raise
    return {}


def _is_needed(run: Run) -> bool:
    """Return whether this host's manager needs a firewall. Its own variables decide, as they do about its start."""
    settings = run.settings
    is_exposed = settings["ours"] and run.host in settings["_exposed"] and run.host in settings["manager_hosts"]
    return is_exposed and not settings["_admits_all"]


def check(run: Run, host: StageHost) -> None:
    """Record what prevents the firewall of this host's manager."""
    if _is_needed(run) and run.host not in existing(run):
        reply = host.call("_firewall", _recording(run), check_mode=True)
        if reply.get("failed") and not reply.get("unreachable"):  # the start reports an unreachable host
            run.state.firewalls[run.host] = reply


def refusal(run: Run) -> str:
    """Return why a manager's ports cannot be restricted, or ""."""
    failures = ((name, reply) for name, reply in run.state.firewalls.items() if reply.get("failed"))
    obstacles = {name: reply["msg"] for name, reply in failures if not reply.get("unreachable")}
    if not obstacles:
        return ""
    first = next(iter(obstacles.values()))
    hosts = folded([name for name, obstacle in obstacles.items() if obstacle == first])
    return (
        f"Warren's API has no authentication, and its ports cannot be restricted on {hosts}, because {first}: install "
        f"nftables there and set ansible_become to true, or set warren_load_access_from={access.ALL} if no stranger "
        "can reach that network."
    )


def candidates(run: Run) -> list[str]:
    """Return the hosts whose manager may need a firewall before it starts."""
    return [] if run.check_mode or run.state.is_embedded or run.settings["endpoint"] else run.settings["_exposed"]


def record_knocks(run: Run, host: StageHost) -> None:
    """Create this host's table. A failure is left to restrict(), which keeps the managers from starting."""
    if _is_needed(run):
        run.state.firewalls[run.host] = host.call("_firewall", _recording(run))


def _recording(run: Run) -> dict[str, object]:
    ports, networks = _addresses(run, run.host), run.settings["access_from"]
    return {"state": "recording", "pid_file": _pid_file(run), "ports": ports, "networks": networks}


def hosts_to_admit(run: Run) -> list[str]:
    """Return the hosts that must knock. A running worker is known to all tables but new ones."""
    tables = {reply.get("table") for reply in run.state.firewalls.values()}
    settings, group = run.settings, run.variables.group
    if "new" in tables:
        return _remote(
            run, [*settings["manager_hosts"], *group("workers"), *group(HOLLOW_GROUP), *settings["generators"]]
        )
    new_workers = [name for name in group("workers") if name not in run.state.running_workers]
    return _remote(run, [*new_workers, *group(HOLLOW_GROUP)]) if "kept" in tables else []


def knock(run: Run, host: StageHost) -> None:
    """Knock at all managers. If this host is unreachable, its own start reports that."""
    is_manager = run.host in run.settings["manager_hosts"]
    ports = [port for name in run.settings["_exposed"] for port in _addresses(run, name)[: 2 if is_manager else 1]]
    reply = host.call("_firewall", {"state": "knocked", "ports": ports, "mark": _mark(run, "hosts")})
    run.state.knocks[run.host] = reply.get("sources", {})


def restrict(run: Run, host: StageHost) -> Result:
    """Admit the hosts that have knocked, and restrict the ports of this host's manager to them."""
    if not _is_needed(run):
        return {}
    if message := refusal(run):
        raise StageError(message)
    reply = require_success(run.state.firewalls[run.host])
    if reply["table"] == "new":
        result = _admit(run, host, {"pid_file": _pid_file(run), "ports": _ports(run)})
        callers = ["the cluster's hosts", "this machine", *run.settings["access_from"]]
        host.say(f"Warren's ports on {run.host} answer only {all_of(callers)}.")
        return result
    return _admit(run, host, {}) if reply["table"] == "kept" and hosts_to_admit(run) else {}


def _admit(run: Run, host: StageHost, arguments: Result) -> Result:
    """Knock from the controller, and admit all that knocked. Raises StageError if a host stays locked out."""
    ports, mark = _addresses(run, run.host), _mark(run, "controller")
    arrived = [
        knocks.Knock(host=name, mark=_mark(run, "hosts"), sources=sources[port], is_controller=False)
        for name, sources in run.state.knocks.items()
        for port in ports
        if sources.get(port)
    ]
    arrived += [
        knocks.Knock(host="this machine", mark=mark, sources=sources, is_controller=True)
        for sources in knocks.send(ports[:1], mark).values()
        if sources
    ]
    reply = require_success(
        host.call(
            "_firewall", {"state": "admitted", "knocks": arrived, "networks": run.settings["access_from"], **arguments}
        )
    )
    callers = [*run.settings["generators"], *run.variables.group("workers")]
    optional = ["this machine"] if len(_remote(run, callers)) == len(set(callers)) else []
    locked_out = [name for name in reply["unknown"] if name not in optional]
    if locked_out and reply["strangers"]:
        raise StageError(
            f"{run.host} admits only the cluster's hosts, and cannot tell the connections of {folded(locked_out)} "
            f"from a stranger's: give the address of the proxy between them in warren_load_access_from. It has "
            f"refused {truncate_list(reply['strangers'], 3)}."
        )
    return {"changed": reply["changed"]}


def to_remove(run: Run) -> list[str]:
    """Return the hosts that may have the table of a manager which this playbook has stopped."""
    created = [name for name, reply in run.state.firewalls.items() if reply.get("table") == "new"]
    if run.settings["endpoint"] or run.variables.get("take_down_run"):
        return created
    is_root = state_folder.is_root()
    local = [name for name in run.settings["_exposed"] if name not in run.settings["logins"] and is_root]
    return list(dict.fromkeys([*created, *existing(run), *local]))


def remove(run: Run, host: StageHost) -> Result:
    """Remove this host's table, unless its manager is still there."""
    reply = host.call("_firewall", {"state": "absent", "pid_file": _pid_file(run)})
    if "table" in run.state.firewalls.get(run.host, {}) or run.host in existing(run):  # others may have no nft
        require_success(reply)
    return {"changed": reply.get("changed", False)}


def _remote(run: Run, hosts: list[str]) -> list[str]:
    """Return those of the hosts that the controller's own knock does not stand for."""
    return [name for name in dict.fromkeys(hosts) if not run.variables.is_local(name)]


def _mark(run: Run, senders: str) -> list[int]:
    """Return a mark on which all tasks of a playbook agree. Ansible gives the state's folder a random name."""
    return knocks.new_mark(f"{run.state.folder} {senders}")


def _pid_file(run: Run) -> str:
    return f"{run.settings['node_dir']}/pid.json"


def _addresses(run: Run, name: str) -> list[str]:
    """Return the addresses at which a manager is called: that of its API, then that of Raft."""
    if endpoint := run.settings["endpoint"]:
        return [endpoint]
    rows = (row for row in run.settings["managers"] if row["name"] == name)
    return [address for row in rows for address in (row["api_address"], row["raft_address"]) if address]


def _ports(run: Run) -> list[str]:
    settings = run.settings
    digests, downloads = run.variables.get("warren_load_binary_sha256"), Path(settings["programs_dir"])
    has_ingress = program_sources.dialect_of(settings["binary"], digests, downloads) != "tasks"
    return [*_addresses(run, run.host), str(settings["me"]["http_address"]), *(INGRESS_PORTS if has_ingress else ())]
