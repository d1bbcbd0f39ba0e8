# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve the paths of state folders and of the user's files."""

from __future__ import annotations

import os
import re
import typing as t
from dataclasses import replace

from ....module_utils.node.state import state_folder
from ...paths import caller_folder
from ..declared import TextName
from ..values import Public
from . import former_state
from .inventory import HOLLOW_GROUP, SANDBOX_RANGE, Surroundings, is_controller, login_of

# Matches the reserved names in the state folder, which a cluster's folder must not use.
RESERVED_NAMES = re.compile(r"host|libraries|packed|programs|known_hosts|lima-.*")


def controller_state_dir(public: Public, environment: t.Mapping[str, str]) -> str:
    """Return the controller's state folder."""
    surroundings = Surroundings(
        "localhost", True, {}, {}, environment, "", root=state_folder.is_root(), folder=caller_folder()
    )
    return state_dir(public, surroundings)


def downloads_dir(public: Public, surroundings: Surroundings) -> str:
    """Return the controller's folder for downloaded Warren programs."""
    return f"{state_dir(public, replace(surroundings, local=True))}/programs"


def cluster_dir_on(public: Public, surroundings: Surroundings, cluster: str, host: str) -> str:
    """Return the cluster's folder on ``host``. State folders differ between hosts."""
    return cluster_dir(public, replace(surroundings, host=host, local=is_controller(surroundings, host)), cluster)


def cluster_dir(public: Public, surroundings: Surroundings, cluster: str) -> str:
    """Return the path of the cluster's folder on the current host.

    A cluster that an earlier release created in the old default location keeps that folder until it is removed.
    """
    current = f"{state_dir(public, surroundings)}/{cluster}"
    if public.get("state_dir"):
        return current
    if surroundings.local:
        former = absolute_path(surroundings, f"{home_state_dir(surroundings.environment)}/{cluster}")
        default_moved = current == f"{state_folder.ROOT_STATE_DIR}/{cluster}"
        return former if default_moved and surroundings.stays(former, current) else current
    host_vars = surroundings.variables_of(surroundings.host)
    if surroundings.is_namespace(surroundings.host):
        network_dir = f"{public.get('netns_directory')}/{public.get('netns_name')}"
        keeps_former = surroundings.is_folder(f"{network_dir}/hosts/{surroundings.host}{former_state.HOST_STATE_DIR}")
    else:
        keeps_former = cluster in login_of(host_vars).get("former_clusters", ())
    return f"{former_state.HOST_STATE_DIR}/{cluster}" if keeps_former else current


def state_dir(public: Public, surroundings: Surroundings) -> str:
    """Return the path of the state folder on the current host."""
    configured_path = public.get("state_dir")
    host_vars = surroundings.variables_of(surroundings.host)
    if not surroundings.local and host_vars.get(SANDBOX_RANGE):
        return state_folder.NAMESPACE_STATE_DIR  # this folder goes with the host, so that nothing is left
    if configured_path and not surroundings.local:
        if configured_path.partition("/")[0] == "~" and not surroundings.is_namespace(surroundings.host):
            # Fall back to /root, because the `_login` module reports no home directory when the login user is root.
            configured_path = str(login_of(host_vars).get("home") or "/root") + configured_path[1:]
        # Use one subfolder per machine, because network namespaces and NFS hosts share the folder.
        # The subfolder's name must have no colons, because colons separate the entries of PYTHONPATH.
        # Running clusters are found by that name, so it stays the same whichever options SSH gets from elsewhere.
        subfolder = f"{host_vars.get('ansible_host') or surroundings.host}-{host_vars.get('ansible_port') or 22}"
        return f"{absolute_path(surroundings, configured_path)}/{subfolder.replace(':', '-')}"
    if configured_path:
        return absolute_path(surroundings, configured_path)
    if not surroundings.local and surroundings.is_namespace(surroundings.host):
        return state_folder.NAMESPACE_STATE_DIR
    if not surroundings.local and surroundings.connection_of(surroundings.host).user == "root":
        return state_folder.ROOT_STATE_DIR
    if not surroundings.local:
        return str(login_of(host_vars).get("state_dir") or state_folder.ROOT_STATE_DIR)
    if surroundings.root and not _has_own_state_home(surroundings):
        return state_folder.ROOT_STATE_DIR
    return absolute_path(surroundings, home_state_dir(surroundings.environment))


def home_state_dir(environment: t.Mapping[str, str]) -> str:
    """Return an ordinary user's default state folder, which used to be root's too. It may start with ~."""
    state_home = environment.get("XDG_STATE_HOME")
    return f"{state_home}/warren-load" if state_home else former_state.ROOT_STATE_DIR


def _has_own_state_home(surroundings: Surroundings) -> bool:
    """Return whether root has an XDG_STATE_HOME of its own. Using the `sudo -E` caller's would lock them out."""
    state_home = surroundings.environment.get("XDG_STATE_HOME")
    caller_uid = surroundings.environment.get("SUDO_UID", "0")
    if not state_home or caller_uid == "0":
        return bool(state_home)
    return str(nearest_owner(absolute_path(surroundings, state_home))[1]) != caller_uid


def nearest_owner(path: str) -> tuple[str, int]:
    """Return the longest part of an absolute path that we can see, and the uid of its owner."""
    try:
        return path, os.stat(path).st_uid
    except OSError, ValueError:
        return nearest_owner(os.path.dirname(path))


def path_setting(public: Public, surroundings: Surroundings | None, name: TextName) -> str:
    """Return a path setting as an absolute path.

    ``surroundings`` provides the controller's home and working folders. For a path on a remote host, pass None, and
    the path is returned unchanged.
    """
    configured_path = public.get(name)
    return absolute_path(surroundings, configured_path) if configured_path and surroundings else configured_path


def absolute_path(surroundings: Surroundings, path: str) -> str:
    """Expand `~` in ``path``, and resolve it against the folder in which the playbook was started."""
    home = surroundings.environment.get("HOME")
    path = home + path[1:] if home and (path == "~" or path.startswith("~/")) else os.path.expanduser(path)
    return os.path.normpath(os.path.join(surroundings.folder, path))


def folder_name_errors(cluster: str, network: str, surroundings: Surroundings) -> t.Iterator[str]:
    """Yield an error for each cluster, network or host name that cannot be used as a folder name."""
    if RESERVED_NAMES.fullmatch(cluster):
        yield f"warren_load_cluster is {cluster!r}, which is a reserved name in the state folder: choose another name."
    labelled_names = [("warren_load_netns_name", network)] if network else []
    hosts = dict.fromkeys(
        name for group in ("managers", "workers", HOLLOW_GROUP) for name in surroundings.groups.get(group, [])
    )
    labelled_names += [
        ("warren_load_cluster", cluster),
        *(("The name of a host of the inventory", host) for host in hosts),
    ]
    yield from filter(None, (state_folder.name_error(variable, name) for variable, name in labelled_names))
