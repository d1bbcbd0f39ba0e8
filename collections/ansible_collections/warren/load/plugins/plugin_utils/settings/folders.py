# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve the paths of state folders and of the user's files. PRIVATE to the collection."""

from __future__ import annotations

import os
import re
import typing as t
from dataclasses import replace

from ansible_collections.warren.load.plugins.module_utils.node import state_folder
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import caller_folder

from . import former_state
from .declared import TextName
from .inventory import HOLLOW_GROUP, NETNS_CONNECTION, SANDBOX_RANGE, Surroundings, is_controller, login_of, machine_id
from .values import Public

# Matches the reserved names in the state folder, which a cluster's folder must not use.
RESERVED_NAMES = re.compile(r"host|libraries|packed|programs|known_hosts|lima-.*")


def controller_state_dir(public: Public, environment: t.Mapping[str, str]) -> str:
    """Return the controller's state folder."""
    around = Surroundings(
        "localhost", True, {}, {}, environment, "", root=state_folder.is_root(), folder=caller_folder()
    )
    return state_dir(public, around)


def downloads_dir(public: Public, around: Surroundings) -> str:
    """Return the controller's folder for downloaded Warren programs."""
    return f"{state_dir(public, replace(around, local=True))}/programs"


def cluster_dir_on(public: Public, around: Surroundings, cluster: str, host: str) -> str:
    """Return the cluster's folder on ``host``. State folders differ between hosts."""
    return cluster_dir(public, replace(around, host=host, local=is_controller(around, host)), cluster)


def cluster_dir(public: Public, around: Surroundings, cluster: str) -> str:
    """Return the path of the cluster's folder on the current host.

    A cluster that an earlier release created in the old default location keeps that folder until it is removed.
    """
    current = f"{state_dir(public, around)}/{cluster}"
    if public.get("state_dir"):
        return current
    if around.local:
        former = absolute_path(around, f"{home_state_dir(around.environment)}/{cluster}")
        moved = current == f"{state_folder.ROOT_STATE_DIR}/{cluster}"
        return former if moved and around.stays(former, current) else current
    host_vars = around.variables_of(around.host)
    if host_vars.get("ansible_connection") == NETNS_CONNECTION:
        network = f"{public.get('netns_directory')}/{public.get('netns_name')}"
        stays = around.is_folder(f"{network}/hosts/{around.host}{former_state.HOST_STATE_DIR}")
    else:
        stays = cluster in login_of(host_vars).get("former_clusters", ())
    return f"{former_state.HOST_STATE_DIR}/{cluster}" if stays else current


def state_dir(public: Public, around: Surroundings) -> str:
    given = public.get("state_dir")
    host_vars = around.variables_of(around.host)
    if not around.local and host_vars.get(SANDBOX_RANGE):  # this folder goes with the host, so that nothing is left
        return state_folder.NAMESPACE_STATE_DIR
    if given and not around.local:
        if given.partition("/")[0] == "~" and host_vars.get("ansible_connection") != NETNS_CONNECTION:
            # Fall back to /root, because the `login` module reports no home directory when the login user is root.
            given = str(login_of(host_vars).get("home") or "/root") + given[1:]
        # Use one subfolder per machine, because network namespaces and NFS hosts share the folder.
        # The subfolder's name must have no colons, because colons separate the entries of PYTHONPATH.
        return f"{absolute_path(around, given)}/{machine_id(host_vars, around.host).replace(':', '-')}"
    if given:
        return absolute_path(around, given)
    if not around.local and host_vars.get("ansible_connection") == NETNS_CONNECTION:
        return state_folder.NAMESPACE_STATE_DIR
    if not around.local and host_vars.get("ansible_user") == "root":
        return state_folder.ROOT_STATE_DIR
    if not around.local:
        return str(login_of(host_vars).get("state_dir") or state_folder.ROOT_STATE_DIR)
    if around.root and not _has_own_state_home(around):
        return state_folder.ROOT_STATE_DIR
    return absolute_path(around, home_state_dir(around.environment))


def home_state_dir(environment: t.Mapping[str, str]) -> str:
    """Return an ordinary user's default state folder, which used to be root's too. It may start with ~."""
    state = environment.get("XDG_STATE_HOME")
    return f"{state}/warren-load" if state else former_state.ROOT_STATE_DIR


def _has_own_state_home(around: Surroundings) -> bool:
    """Return whether root has an XDG_STATE_HOME of its own. Using the `sudo -E` caller's would lock them out."""
    state, caller = around.environment.get("XDG_STATE_HOME"), around.environment.get("SUDO_UID", "0")
    if not state or caller == "0":
        return bool(state)
    return str(nearest_owner(absolute_path(around, state))[1]) != caller


def nearest_owner(path: str) -> tuple[str, int]:
    """Return the longest part of an absolute path that we can see, and the uid of its owner."""
    try:
        return path, os.stat(path).st_uid
    except (OSError, ValueError):
        return nearest_owner(os.path.dirname(path))


def path_setting(public: Public, around: Surroundings | None, name: TextName) -> str:
    """Return a path setting as an absolute path.

    ``around`` provides the controller's home and working folders. For a path on a remote host, pass None, and the path
    is returned unchanged.
    """
    given = public.get(name)
    return absolute_path(around, given) if given and around else given


def absolute_path(around: Surroundings, path: str) -> str:
    """Expand `~` in ``path``, and resolve it against the folder in which the playbook was started."""
    home = around.environment.get("HOME")
    path = home + path[1:] if home and (path == "~" or path.startswith("~/")) else os.path.expanduser(path)
    return os.path.normpath(os.path.join(around.folder, path))


def folder_name_errors(cluster: str, network: str, around: Surroundings) -> t.Iterator[str]:
    """Yield an error for each cluster, network or host name that cannot be used as a folder name."""
    if RESERVED_NAMES.fullmatch(cluster):
        yield f"warren_load_cluster is {cluster!r}, which is a reserved name in the state folder: choose another name."
    named = [("warren_load_netns_name", network)] if network else []
    hosts = dict.fromkeys(
        name for group in ("managers", "workers", HOLLOW_GROUP) for name in around.groups.get(group, [])
    )
    named += [("warren_load_cluster", cluster), *(("The name of a host of the inventory", host) for host in hosts)]
    yield from filter(None, (state_folder.name_error(variable, name) for variable, name in named))
