# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read hosts, machines and logins from the inventory."""

from __future__ import annotations

import os
import re
import typing as t
from dataclasses import dataclass, field

from ...ansible_glue import connections
from ...ansible_glue.variables import Variables
from ..model import ExistingNetwork, RunningNode
from .become_advice import remedy_for

SANDBOX_RANGE = "cluster_sandbox_range"  # the variable that marks the namespace hosts of the sandbox
HOLLOW_GROUP = "hollow_workers"  # the inventory group of the hosts that run hollow workers
LOOPBACK = re.compile(r"(127\.|localhost:|\[::1\])")  # matches a loopback address
MAX_NAMES_SHOWN = 5  # maximum number of host names in a message


class Login(t.TypedDict, total=False):
    """The result of the `_login` module."""

    state_dir: str
    home: str
    refused: str  # why privilege escalation failed
    former_clusters: list[str]
    _trouble: dict[str, object]  # why no module can run on the host
    _has_firewall: bool
    _addresses: list[str]
    _client: list[str]  # on a manager, the address from which the controller logs in, if it does so directly


@dataclass(frozen=True)
class Surroundings:
    """The context in which settings are resolved: the inventory, the current host and the controller's environment.

    ``root`` is true if the controller runs as root. ``unsafe`` is a callback that returns an error message if a folder
    on the controller must not be used.
    """

    host: str
    local: bool
    groups: t.Mapping[str, list[str]]
    host_vars: t.Mapping[str, Variables]
    environment: t.Mapping[str, str]
    playbook_python: str
    requirements: list[str] = field(default_factory=list)
    results_home: str = ""
    root: bool = False
    is_base: bool = False  # whether this run tests the base of a comparison
    cuts_power: bool = False  # whether a step of the run injects the fault power_loss
    hybrid: bool = False  # whether the sandbox is one hybrid node, as in that part of qualify.yml
    reproduces: str = ""  # the id of the known defect whose reproducer the scenario is
    found_hollow: tuple[str, ...] = ()  # the hosts on which a run has found a hollow worker running
    plans_load: bool = True  # false for a playbook that only starts, inspects or removes things
    cleans_up: bool = False  # whether the playbook only removes things, and so starts no program
    folder: str = "/"  # where the playbook was started
    running: t.Callable[[str], list[RunningNode]] = lambda directory: []
    lost: t.Callable[[str], list[str]] = lambda directory: []
    unsafe: t.Callable[[str], str] = lambda directory: ""
    stays: t.Callable[[str, str], bool] = lambda former, current: False
    real_name: t.Callable[[str, Variables], str] = lambda name, variables: name  # resolves a host's SSH alias
    is_file: t.Callable[[str], bool] = os.path.isfile
    is_folder: t.Callable[[str], bool] = os.path.isdir
    services_file: t.Callable[[str], str] = lambda path: ""  # returns the text of a services file
    cpus: float | None = None  # the CPUs that the controller may use, if known
    network: t.Callable[[str, str, str], ExistingNetwork | None] = lambda directory, name, cluster: None

    def variables_of(self, host: str) -> Variables:
        """Return the variables of a host."""
        return self.host_vars.get(host, {})

    def connection_of(self, host: str) -> connections.Connection:
        return connections.of(self.variables_of(host))

    def is_namespace(self, host: str) -> bool:
        return self.connection_of(host).plugin == connections.NETNS

    def shares_kernel(self, host: str) -> bool:
        """Return whether a host runs on the controller's kernel."""
        return self.connection_of(host).shares_kernel


def is_controller(surroundings: Surroundings, host: str) -> bool:
    """Return whether ``host`` is the controller."""
    if host == surroundings.host:
        return surroundings.local
    in_inventory = host in surroundings.groups.get("all", surroundings.host_vars)
    return not in_inventory or surroundings.connection_of(host).plugin == connections.LOCAL


def login_of(host_variables: Variables) -> Login:
    """Return the `_login` module's result from a host's variables, or {} if the module has not run on that host."""
    return t.cast("Login", host_variables.get("cluster_login") or {})


def machine_of(surroundings: Surroundings, host: str) -> str:
    """Return `address:port`, which is the same for all inventory names of one machine, or "local"."""
    if is_controller(surroundings, host):
        return "local"
    connection = surroundings.connection_of(host)
    return f"{connection.address or host}:{connection.port or 22}"


def abbreviate_names(names: t.Sequence[str]) -> str:
    """Join the first few names for a message, and append a count of the rest."""
    return ", ".join(names[:MAX_NAMES_SHOWN]) + (
        f" and {len(names) - MAX_NAMES_SHOWN} others" if len(names) > MAX_NAMES_SHOWN else ""
    )


def hosts_to_check(surroundings: Surroundings, include_root: bool = False) -> list[str]:
    """Return the remote hosts on which to test privilege escalation, to detect a wrong or missing sudo password.

    Hosts whose login user is root are skipped unless ``include_root`` is true. Set it to also find Python, and
    clusters in the old state folder, on those hosts.
    """
    hosts = (
        host
        for group in ("managers", "workers", HOLLOW_GROUP, "generators")
        for host in surroundings.groups.get(group, [])
    )
    remote_hosts = (
        host
        for host in dict.fromkeys(hosts)
        if not (surroundings.shares_kernel(host) or is_controller(surroundings, host))
    )
    return [host for host in remote_hosts if include_root or surroundings.connection_of(host).user != "root"]


def login_errors(surroundings: Surroundings, hosts: t.Iterable[str]) -> t.Iterator[str]:
    """Yield one error for each reason why privilege escalation failed, with the affected hosts."""
    hosts_by_refusal: dict[tuple[str, ...], list[str]] = {}
    for host in hosts:
        host_vars = surroundings.variables_of(host)
        reason = str(login_of(host_vars).get("refused") or "")
        if reason:
            user = surroundings.connection_of(host).user or "the user who logs in"
            become_user = connections.become_user(host_vars) or "root"
            hosts_by_refusal.setdefault((user, become_user, reason), []).append(host)
    for (user, become_user, reason), names in hosts_by_refusal.items():
        yield f"On {abbreviate_names(names)}, {user} cannot become {become_user} ({reason}): {remedy_for(reason)}."
