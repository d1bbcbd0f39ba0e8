# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the inventory and the controller say about hosts and logins. PRIVATE to the collection."""

from __future__ import annotations

import os
import re
import typing as t
from dataclasses import dataclass, field

from ansible_collections.warren.load.plugins.plugin_utils._common.variables import Variables

from .model import RunningNode

NAMESPACES = "warren.load.netns"  # the connection
FLEETS = "hollow_workers"  # the group whose hosts share warren_load_workers
NEAR = re.compile(r"(127\.|localhost:|\[::1\])")  # an address of the machine that asks
NAMED = 5  # hosts that a sentence names; it counts the others


class Login(t.TypedDict, total=False):
    """The result of module `login`."""

    state_dir: str
    home: str
    refused: str  # why privilege escalation failed
    former_clusters: list[str]


@dataclass(frozen=True)
class Surroundings:
    """What besides the public variables decides: the inventory, the host asked for, the controller's environment.

    ``root``: the controller's user is. ``unsafe`` is a sentence where a folder of the controller may not be used.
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
    services_file: t.Callable[[str], str] = lambda path: ""  # the text of one

    def of(self, host: str) -> Variables:
        """The variables of a host."""
        return self.host_vars.get(host, {})

    def shares_kernel(self, host: str) -> bool:
        """Whether a host runs on the controller's kernel."""
        return self.of(host).get("ansible_connection") in ("local", NAMESPACES)


def is_here(around: Surroundings, host: str) -> bool:
    """Whether that host is the controller."""
    if host == around.host:
        return around.local
    known = host in around.groups.get("all", around.host_vars)
    return not known or around.of(host).get("ansible_connection") == "local"


def login_of(own: Variables) -> Login:
    """Return the result of module `login` among a host's variables, or {} if the module has not run there."""
    return t.cast("Login", own.get("cluster_login") or {})


def machine_id(own: Variables, host: str) -> str:
    """What is the same for all names of one machine."""
    return f"{own.get('ansible_host') or host}:{own.get('ansible_port') or 22}"


def machine_of(around: Surroundings, host: str) -> str:
    """The same for a host of the inventory, or for the controller."""
    return "local" if is_here(around, host) else machine_id(around.of(host), host)


def some(names: t.Sequence[str]) -> str:
    """The first few names, and a count of the rest."""
    return ", ".join(names[:NAMED]) + (f" and {len(names) - NAMED} others" if len(names) > NAMED else "")


def logins(around: Surroundings, root_too: bool = False) -> list[str]:
    """The hosts to ask which user tasks run as: a password for sudo may be wrong, or missing.

    ``root_too``: also those where root logs in, which may have a cluster in the former default state folder.
    """
    hosts = (host for group in ("managers", "workers", FLEETS, "generators") for host in around.groups.get(group, []))
    remote = (host for host in dict.fromkeys(hosts) if not (around.shares_kernel(host) or is_here(around, host)))
    return [host for host in remote if root_too or around.of(host).get("ansible_user") != "root"]


def login_errors(around: Surroundings, hosts: t.Iterable[str]) -> t.Iterator[str]:
    """A sentence for each reason why tasks cannot become another user on some hosts."""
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
