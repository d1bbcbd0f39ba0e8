# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restrict a manager's ports to the cluster's hosts.

The first of ``ports`` is that of its API. ``hosts`` are admitted besides earlier ones, ``networks`` in place of them.
"""

from __future__ import annotations

import contextlib
import typing as t

from ..network import firewall
from ..network.firewall import Firewall, FirewallError, Rules
from ..processes import identity
from ..state.state_folder import StateFolderError
from ..system import addresses, ports, process_table

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["present", "admitted", "absent"], "required": True},
    "pid_file": {"type": "path", "required": True},
    **{name: {"type": "list", "elements": "str", "default": []} for name in ("ports", "hosts", "networks")},
}


class _Params(t.TypedDict):
    pid_file: str
    ports: list[str]
    hosts: list[str]
    networks: list[str]


class _AddressError(FirewallError):
    """The API would get no rule. The message is a sentence."""


def _running_manager(pid_file: str) -> identity.PidRecord | None:
    return identity.running_record(pid_file) or identity.recover_record(pid_file)


def _is_free(address: addresses.Address) -> bool:
    return not (process_table.listen_addresses(address.port) if address.is_wildcard else ports.is_in_use(str(address)))


def _matches(given_ports: list[str], manager: identity.PidRecord | None) -> frozenset[str]:
    """Return the matches for the addresses on which a manager listens, and for those that it could still take."""
    api, *others = map(addresses.parse, given_ports)
    if not (api.ips and (manager or _is_free(api))):
        problem = f"{ports.describe_listener(str(api))} listens there" if api.ips else "its name is unknown"
        raise _AddressError(f"The manager cannot use {api}, because {problem}: set warren_load_api_address to another.")
    sockets = process_table.tcp_sockets(manager.pid)[0] if manager else []
    closed = [api, *filter(_is_free, others), *(addresses.parse(row.local) for row in sockets if row.listening)]
    return frozenset(match for address in closed for match in firewall.matches(address))


def _write(guard: Firewall, earlier: Rules, matches: frozenset[str], params: _Params) -> dict[str, object]:
    guard.write(Rules(matches, earlier.hosts.union(params["hosts"]), frozenset(params["networks"]) or earlier.networks))
    rules = guard.read()
    return {"changed": rules != earlier, "admitted": [*sorted(rules.networks), *sorted(rules.hosts)]}


def present(params: _Params, check_mode: bool) -> dict[str, object]:
    guard, manager = Firewall.of(params["pid_file"]), _running_manager(params["pid_file"])
    if manager and manager.labels.get("access") == "all" and not params["networks"]:
        return {"changed": False}
    firewall.check()
    if check_mode:
        return {"changed": False}
    return _write(guard, guard.read() if manager else Rules(), _matches(params["ports"], manager), params)


def admitted(params: _Params, _check_mode: bool) -> dict[str, object]:
    """Admit to every firewall, because another controller may know the manager under another name.

    That also restores a table that is gone. If a manager has lost both, ``unguarded`` has its labels.
    """
    found = {guard: rules for guard in Firewall.all() if (rules := guard.read()).matches}
    result: dict[str, object] = {"changed": False}
    for guard, rules in found.items():
        reply = _write(guard, rules, rules.matches, params)
        result |= reply | {"changed": result["changed"] or reply["changed"]}
    for pid_file in {params["pid_file"], *identity.running_pid_files()}:
        with contextlib.suppress(StateFolderError):  # another user's node
            labels = record.labels if (record := identity.running_record(pid_file)) else {}
            api = labels.get("api_address", "")
            needs_guard = api in params["ports"] and labels.get("access") != "all"
            if needs_guard and not addresses.parse(api).is_loopback and Firewall.of(pid_file) not in found:
                result["unguarded"] = labels
    return result


def absent(params: _Params, check_mode: bool) -> dict[str, object]:
    """A manager that has died keeps its pid file, and its rules: a fault may restart it."""
    guard, pid_file = Firewall.of(params["pid_file"]), params["pid_file"]
    is_unused = guard in Firewall.all() and not (identity.read_record(pid_file) or _running_manager(pid_file))
    if is_unused and not check_mode:
        guard.remove()
    return {"changed": is_unused}


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    try:
        return {"present": present, "admitted": admitted, "absent": absent}[params["state"]](params, check_mode)
    except FirewallError as error:
        return {"failed": True, "msg": str(error), "_is_address": isinstance(error, _AddressError)}
