# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notice that a playbook's cluster belongs to the user's other account. PRIVATE to the collection.

The other account is root for an ordinary user, and the caller for a playbook under sudo. Its cluster counts if the same
command would use that cluster under that account. Neither account reads the other's files: root's are private, and root
does not trust the user's. So we observe command lines and network interfaces, which end when the cluster does.
"""

from __future__ import annotations

import contextlib
import os
import pwd
import re
import socket
from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.node import process_table, state_folder
from ansible_collections.warren.load.plugins.plugin_utils._common import command_line, shell

from . import folders, former_state, sandbox_network
from .follow_up import follow_up
from .mistyped import Problem
from .model import Settings
from .values import Public

# Matches the command line of a manager or of hollow workers, in every release.
NODE = re.compile(r" --(?:data-dir|stats-file) (?P<folder>/.*?)/(?P<node>[^/ ]+)/(?:data|stats\.json)(?: --|$)")
STARTING = ("run", "repeat", "ab", "qualify", "cluster-up")
STOPPING = ("cluster-down", "cleanup")
NO_LOGIN = 2**32 - 1  # the login uid of a process outside any session


def other_uid() -> int | None:
    """Return the uid of the other account, or None for root without sudo."""
    if os.geteuid():
        return 0
    caller = os.environ.get("SUDO_UID", "")
    return int(caller) or None if caller.isdecimal() else None


def host_problems(public: Public) -> Iterator[Problem]:
    """Report namespace hosts, which an ordinary user cannot even list."""
    netns = public.get("provider") == "netns" and not public.get("endpoint")
    if netns and _is_private_to_root(public.get("netns_directory")):
        yield Problem(f"The namespace hosts belong to root, so use sudo: {_for(0, command_line.repeated())}", True)


def journal_warnings(work_dir: str) -> list[str]:
    """Return a warning if only root can read the folder that a killed run left on this machine."""
    if not _is_private_to_root(folders.nearest_owner(os.path.abspath(work_dir))[0]):
        return []
    return [f"The run's journal belongs to root, so use sudo for a full report: {_for(0, command_line.repeated())}"]


def cluster_problems(playbook: str, public: Public, cluster: Settings, other: int) -> Iterator[Problem]:
    """Report a cluster that the other account runs, or else a folder that it owns at the path that we need."""
    ours = cluster["controller_dir"]
    # Any account can test a cluster that is not a sandbox, but only the owner of its nodes can stop them.
    if (cluster["_embedded"] or playbook in STOPPING) and (theirs := _their_folder(public, cluster, other)):
        # If both accounts run one, each must still be able to use and stop its own.
        both = cluster["_network"]["running"] or ours in _running_folders(cluster, os.geteuid())
        # A start under sudo may need root, and ab and qualify need new clusters: the other account could not run these.
        stop = both or playbook in ("ab", "qualify") or (playbook in STARTING and other != 0)
        command = follow_up("cluster-down") if stop else command_line.repeated()
        if cluster["_embedded"] and os.path.dirname(theirs) != _state_dirs(public, other)[0]:
            command = command.setting(warren_load_state_dir=os.path.dirname(theirs))
        kind, owner = "sandbox" if cluster["_embedded"] else "cluster", state_folder.user_name(other)
        if both:
            text = f"This playbook leaves alone a second {kind}, which runs as {owner}; to stop it"
        else:
            text = f"The {kind} runs as {owner}, so {'stop it first' if stop else _switch(other)}"
        yield Problem(f"{text}: {_for(other, command)}", not both)
        return
    place, uid = folders.nearest_owner(ours)
    taken = place == ours and state_folder.created_by_us(place) if other else _is_private_to_root(place)
    if taken and uid == other and place in (ours, os.path.dirname(ours)):
        remedy = _folder_remedy(playbook, public, cluster, other)
        yield Problem(f"{place} belongs to {state_folder.user_name(other)}, so {remedy}", True)


def _folder_remedy(playbook: str, public: Public, cluster: Settings, other: int) -> str:
    if not (public.get("state_dir") or other):
        state = os.path.dirname(cluster["controller_dir"])
        return f"take it back: {shell.program('chown', '-R', str(os.geteuid()), state, sudo=True)}"
    if cluster["_embedded"] and playbook in STARTING:
        default_dir = folders.controller_state_dir(Public({}), os.environ)
        return f"use this account's state folder: {command_line.with_settings(warren_load_state_dir=default_dir)}"
    return f"{_switch(other)}: {_for(other, command_line.repeated())}"


def _their_folder(public: Public, cluster: Settings, other: int) -> str:
    """Return the folder in which the other account runs this cluster, or ""."""
    running, name = _running_folders(cluster, other), cluster["name"]
    possible = [f"{state}/{name}" for state in _state_dirs(public, other)]
    if other and not public.get("state_dir"):  # sudo hides the caller's HOME and XDG_STATE_HOME
        possible += sorted(
            folder for folder in running if folder.endswith(f"/warren-load/{name}") and folder.isprintable()
        )
    for folder in possible:
        has_nodes = folder in running or (other == 0 and has_network(folder))
        # Root's nodes in a folder of ours were started with `become`, which also stops them.
        if has_nodes and folders.nearest_owner(folder) != (folder, os.geteuid()):
            return folder
    return ""


def _state_dirs(public: Public, other: int) -> list[str]:
    """Return the state folders that this command could have under the other account, the usual one first.

    sudo may or may not keep HOME and XDG_STATE_HOME, and earlier releases used both for root too.
    """
    homes = [os.path.expanduser("~")]
    with contextlib.suppress(KeyError, OverflowError):
        homes.insert(0, pwd.getpwuid(other).pw_dir)
    defaults = [former_state.ROOT_STATE_DIR]
    if other == 0:
        defaults.insert(0, state_folder.ROOT_STATE_DIR)
    paths = [given] if (given := public.get("state_dir")) else [*defaults, folders.home_state_dir(os.environ)]
    expanded = (home + path[1:] if path.partition("/")[0] == "~" else path for path in paths for home in homes)
    return [os.path.abspath(os.path.expanduser(path)) for path in expanded]


def _running_folders(cluster: Settings, uid: int) -> set[str]:
    """Return the cluster folders in which an account runs nodes that a playbook started without logging in."""
    logins = cluster["logins"]  # the controller may be one of these hosts
    if cluster["generator"] in logins:
        return set()
    remote = {f"{host}{suffix}" for host in logins for suffix in ("", "-worker", "-hollow-workers")}
    return {
        match["folder"]
        for pid, line in process_table.command_lines().items()
        if (match := NODE.search(line)) and match["node"] not in remote and _belongs_to(pid, uid)
    }


def _belongs_to(pid: int, uid: int) -> bool:
    """Return whether an account runs a process, and neither in a container nor for a colleague who used sudo."""
    if process_table.user_ids(pid) != {uid} or process_table.has_own_network(pid):
        return False
    return uid != 0 or os.geteuid() == 0 or _login(pid) in (NO_LOGIN, 0, os.geteuid(), _login(os.getpid()))


def _login(pid: int) -> int:
    return int(process_table.read_text(f"{process_table.PROC}/{pid}/loginuid") or NO_LOGIN)


def has_network(folder: str) -> bool:
    """Return whether the sandbox in a folder has namespace hosts, as it does with real workers."""
    try:
        return bool(socket.if_nametoindex(f"wl-{sandbox_network.name_for(folder)}"))
    except OSError:
        return False


def _is_private_to_root(folder: str) -> bool:
    return os.path.isdir(folder) and folders.nearest_owner(folder)[1] == 0 and not os.access(folder, os.X_OK)


def _switch(other: int) -> str:
    if other == 0:
        return "use sudo"
    return "run the playbook as that user" if shell.shell().root else "leave out sudo"


def _for(uid: int, command: shell.Command) -> str:
    """Return the line that runs a command as an account. After `sudo -i`, leaving out sudo would not do."""
    user = os.environ.get("SUDO_USER", f"#{uid}") if uid and shell.shell().root else ""
    return command.text(sudo=uid == 0, user=user)
