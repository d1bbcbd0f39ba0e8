# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read hosts, machines and logins from the inventory. PRIVATE to the collection."""

from __future__ import annotations

import os
import re
import typing as t
from dataclasses import dataclass, field

from ansible_collections.warren.load.plugins.plugin_utils._common.variables import Variables

from .model import RunningNode

NAMESPACES = "warren.load.netns"  # the connection plugin for network namespaces
FLEETS = "hollow_workers"  # the inventory group of the hosts that run hollow workers
NEAR = re.compile(r"(127\.|localhost:|\[::1\])")  # matches a loopback address
NAMED = 5  # maximum number of host names in a message


class Login(t.TypedDict, total=False):
    """The result of the `login` module."""

    state_dir: str
    home: str
    refused: str  # why privilege escalation failed
    former_clusters: list[str]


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
    folder: str = "/"  # where the playbook was started
    running: t.Callable[[str], list[RunningNode]] = lambda directory: []
    lost: t.Callable[[str], list[str]] = lambda directory: []
    unsafe: t.Callable[[str], str] = lambda directory: ""
    stays: t.Callable[[str, str], bool] = lambda former, current: False
    is_file: t.Callable[[str], bool] = os.path.isfile
    is_folder: t.Callable[[str], bool] = os.path.isdir
    services_file: t.Callable[[str], str] = lambda path: ""  # returns the text of a services file
    cpus: int | None = None  # the number of CPUs on the controller, if known

    def of(self, host: str) -> Variables:
        """Return the variables of a host."""
        return self.host_vars.get(host, {})

    def shares_kernel(self, host: str) -> bool:
        """Return whether a host runs on the controller's kernel."""
        return self.of(host).get("ansible_connection") in ("local", NAMESPACES)


def is_here(around: Surroundings, host: str) -> bool:
    """Return whether ``host`` is the controller."""
    if host == around.host:
        return around.local
    known = host in around.groups.get("all", around.host_vars)
    return not known or around.of(host).get("ansible_connection") == "local"


def login_of(own: Variables) -> Login:
    """Return the `login` module's result from a host's variables, or {} if the module has not run on that host."""
    return t.cast("Login", own.get("cluster_login") or {})


def machine_id(own: Variables, host: str) -> str:
    """Return `address:port`, which is the same for all inventory names of one machine."""
    return f"{own.get('ansible_host') or host}:{own.get('ansible_port') or 22}"


def machine_of(around: Surroundings, host: str) -> str:
    """Return the machine_id() of an inventory host, or "local" for the controller."""
    return "local" if is_here(around, host) else machine_id(around.of(host), host)


def some(names: t.Sequence[str]) -> str:
    """Join the first few names for a message, and append a count of the rest."""
    return ", ".join(names[:NAMED]) + (f" and {len(names) - NAMED} others" if len(names) > NAMED else "")


def logins(around: Surroundings, root_too: bool = False) -> list[str]:
    """Return the remote hosts on which to test privilege escalation, to detect a wrong or missing sudo password.

    ``root_too`` also includes hosts whose login user is root, because they may have a cluster in the old state folder.
    """
    hosts = (host for group in ("managers", "workers", FLEETS, "generators") for host in around.groups.get(group, []))
    remote = (host for host in dict.fromkeys(hosts) if not (around.shares_kernel(host) or is_here(around, host)))
    return [host for host in remote if root_too or around.of(host).get("ansible_user") != "root"]


def login_errors(around: Surroundings, hosts: t.Iterable[str]) -> t.Iterator[str]:
    """Yield one error for each reason why privilege escalation failed, with the affected hosts."""
    found: dict[tuple[str, ...], list[str]] = {}
    for host in hosts:
        own = around.of(host)
        reason = str(login_of(own).get("refused") or "")
        if reason:
            user, other = own.get("ansible_user") or "the user who logs in", own.get("ansible_become_user") or "root"
            found.setdefault((str(user), str(other), reason), []).append(host)
    for (user, other, reason), names in found.items():
        remedy = "log in as a user with that permission (ansible_user), or choose another ansible_become_method"
        if "password" in reason:
            remedy = "give the right password with --ask-become-pass, or in ansible_become_password"
        elif " tty " in reason:
            remedy = "set ansible_pipelining to false, because sudo requires a terminal on that host"
        elif "escalation prompt" in reason:
            remedy = "raise ansible_ssh_timeout if the host is slow, or choose another ansible_become_method"
        elif "not found" in reason:
            remedy = "install it, or choose another ansible_become_method"
        yield f"On {some(names)}, {user} cannot become {other} ({reason}): {remedy}."
