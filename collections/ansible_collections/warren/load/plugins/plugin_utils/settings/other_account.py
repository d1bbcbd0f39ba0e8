# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notice that a playbook's cluster belongs to the user's other account.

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

from ...module_utils.node.network import manager_network
from ...module_utils.node.state import state_folder, trusted_paths
from ...module_utils.node.system import process_table
from ..ansible_glue import command_line, shell
from .cluster import folders, former_state, sandbox_network
from .follow_up import follow_up
from .mistyped import SettingsProblem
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
    caller_uid = os.environ.get("SUDO_UID", "")
    return int(caller_uid) or None if caller_uid.isdecimal() else None


def host_problems(public: Public) -> Iterator[SettingsProblem]:
    """Report namespace hosts, which an ordinary user cannot even list."""
    netns = public.get("provider") == "netns" and not public.get("endpoint")
    if netns and _is_private_to_root(public.get("netns_directory")):
        yield SettingsProblem(
            f"The namespace hosts belong to root, so use sudo: {_command_as(0, command_line.repeated())}", True
        )


def journal_warnings(work_dir: str) -> list[str]:
    """Return a warning if only root can read the folder that a killed run left on this machine."""
    if not _is_private_to_root(folders.nearest_owner(os.path.abspath(work_dir))[0]):
        return []
    return [
        f"The run's journal belongs to root, so use sudo for a full report: {_command_as(0, command_line.repeated())}"
    ]


def cluster_problems(playbook: str, public: Public, cluster: Settings, their_uid: int) -> Iterator[SettingsProblem]:
    """Report a cluster that the other account runs, or else a folder that it owns at the path that we need."""
    our_folder = cluster["controller_dir"]
    # Any account can test a cluster that is not a sandbox, but only the owner of its nodes can stop them.
    if (cluster["_embedded"] or playbook in STOPPING) and (their_folder := _their_folder(public, cluster, their_uid)):
        # If both accounts run one, each must still be able to use and stop its own.
        in_namespaces = cluster["_network"]["running"] or bool(cluster["_gateway"])
        both_run = in_namespaces or our_folder in _running_folders(cluster, os.geteuid())
        # A start under sudo may need root, and ab and qualify need new clusters: the other account could not run these.
        must_stop = both_run or playbook in ("ab", "qualify") or (playbook in STARTING and their_uid != 0)
        command = follow_up("cluster-down") if must_stop else command_line.repeated()
        if cluster["_embedded"] and os.path.dirname(their_folder) != _state_dirs(public, their_uid)[0]:
            command = command.setting(warren_load_state_dir=os.path.dirname(their_folder))
        noun, owner = "sandbox" if cluster["_embedded"] else "cluster", trusted_paths.user_name(their_uid)
        if both_run:
            text = f"This playbook leaves alone a second {noun}, which runs as {owner}; to delete it with its data"
        else:
            advice = "stop it first, which loses its services" if must_stop else _switch_advice(their_uid)
            text = f"The {noun} runs as {owner}, so {advice}"
        yield SettingsProblem(f"{text}: {_command_as(their_uid, command)}", not both_run)
        return
    nearest_path, owner_uid = folders.nearest_owner(our_folder)
    is_taken = (
        nearest_path == our_folder and state_folder.created_by_us(nearest_path)
        if their_uid
        else _is_private_to_root(nearest_path)
    )
    if is_taken and owner_uid == their_uid and nearest_path in (our_folder, os.path.dirname(our_folder)):
        remedy = _folder_remedy(playbook, public, cluster, their_uid)
        yield SettingsProblem(f"{nearest_path} belongs to {trusted_paths.user_name(their_uid)}, so {remedy}", True)


def _folder_remedy(playbook: str, public: Public, cluster: Settings, their_uid: int) -> str:
    if not (public.get("state_dir") or their_uid):
        state_dir = os.path.dirname(cluster["controller_dir"])
        return f"take it back: {shell.program('chown', '-R', str(os.geteuid()), state_dir, sudo=True)}"
    if cluster["_embedded"] and playbook in STARTING:
        default_dir = folders.controller_state_dir(Public({}), os.environ)
        return f"use this account's state folder: {command_line.with_settings(warren_load_state_dir=default_dir)}"
    return f"{_switch_advice(their_uid)}: {_command_as(their_uid, command_line.repeated())}"


def _their_folder(public: Public, cluster: Settings, their_uid: int) -> str:
    """Return the folder in which the other account runs this cluster, or ""."""
    running_folders, name = _running_folders(cluster, their_uid), cluster["name"]
    candidates = [f"{state_dir}/{name}" for state_dir in _state_dirs(public, their_uid)]
    if their_uid and not public.get("state_dir"):  # sudo hides the caller's HOME and XDG_STATE_HOME
        candidates += sorted(
            folder for folder in running_folders if folder.endswith(f"/warren-load/{name}") and folder.isprintable()
        )
    for folder in candidates:
        has_nodes = folder in running_folders or (their_uid == 0 and has_network(folder))
        # Root's nodes in a folder of ours were started with `become`, which also stops them.
        if has_nodes and folders.nearest_owner(folder) != (folder, os.geteuid()):
            return folder
    return ""


def _state_dirs(public: Public, their_uid: int) -> list[str]:
    """Return the state folders that this command could have under the other account, the usual one first.

    sudo may or may not keep HOME and XDG_STATE_HOME, and earlier releases used both for root too.
    """
    homes = [os.path.expanduser("~")]
    with contextlib.suppress(KeyError, OverflowError):
        homes.insert(0, pwd.getpwuid(their_uid).pw_dir)
    defaults = [former_state.ROOT_STATE_DIR]
    if their_uid == 0:
        defaults.insert(0, state_folder.ROOT_STATE_DIR)
    configured_dir = public.get("state_dir")
    paths = [configured_dir] if configured_dir else [*defaults, folders.home_state_dir(os.environ)]
    expanded = (home + path[1:] if path.partition("/")[0] == "~" else path for path in paths for home in homes)
    return [os.path.abspath(os.path.expanduser(path)) for path in expanded]


def _running_folders(cluster: Settings, uid: int) -> set[str]:
    """Return the cluster folders in which an account runs nodes that a playbook started without logging in."""
    logins = cluster["logins"]  # the controller may be one of these hosts
    if cluster["generator"] in logins:
        return set()
    remote_nodes = {f"{host}{suffix}" for host in logins for suffix in ("", "-worker", "-hollow-workers")}
    return {
        match["folder"]
        for pid, line in process_table.command_lines().items()
        if (match := NODE.search(line)) and match["node"] not in remote_nodes and _belongs_to(pid, uid)
    }


def _belongs_to(pid: int, uid: int) -> bool:
    """Return whether an account runs a process, and neither in a container nor for a colleague who used sudo."""
    if process_table.user_ids(pid) != {uid} or process_table.has_own_network(pid):
        return False
    return uid != 0 or os.geteuid() == 0 or _login(pid) in (NO_LOGIN, 0, os.geteuid(), _login(os.getpid()))


def _login(pid: int) -> int:
    """Return the uid of the user who logged in to a process's session, or NO_LOGIN."""
    return int(process_table.read_text(f"{process_table.PROC}/{pid}/loginuid") or NO_LOGIN)


def has_network(folder: str) -> bool:
    """Return whether the sandbox in a folder has network namespaces."""
    links = {f"wl-{sandbox_network.name_for(folder)}", manager_network.interface(folder)}
    return any(name in links for _index, name in socket.if_nameindex())


def _is_private_to_root(folder: str) -> bool:
    return os.path.isdir(folder) and folders.nearest_owner(folder)[1] == 0 and not os.access(folder, os.X_OK)


def _switch_advice(their_uid: int) -> str:
    if their_uid == 0:
        return "use sudo"
    return "run the playbook as that user" if shell.shell().root else "leave out sudo"


def _command_as(uid: int, command: shell.PlaybookCommand) -> str:
    """Return the line that runs a command as an account. After `sudo -i`, leaving out sudo would not do."""
    user = os.environ.get("SUDO_USER", f"#{uid}") if uid and shell.shell().root else ""
    return command.text(sudo=uid == 0, user=user)
