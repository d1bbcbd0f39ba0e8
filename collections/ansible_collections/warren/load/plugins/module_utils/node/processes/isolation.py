# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the nodes that we start away from another Warren's fixed paths and ports, and from the caller's proxy.

A manager deletes the socket when it starts and when it stops, whoever listens there. So it gets a /run of its own.

In the sandbox, a manager also enters the network namespace that manager_network.py has made for it.

A worker writes its manager's address to RESOLV_CONF if that file is missing, and every Warren on the host then gives
the file to its containers. A namespace does not help here, because it is containerd that mounts the file.

grpc-go sends every connection but loopback through HTTPS_PROXY. That variable must stay, because it is the worker that
downloads images, not containerd. So the managers are added to NO_PROXY, with their ports: a registry may share a host.
"""

from __future__ import annotations

import contextlib
import errno
import os
import re
import socket
import stat
import struct
from collections.abc import Sequence

from ..system import addresses, commands, process_program, process_table
from . import identity, warren_command, warren_nodes

SOCKET = "/var/run/warren.sock"
RESOLV_CONF = "/var/lib/warren/dns/resolv.conf"
GATEWAY_LABEL = "gateway"  # in the pid file of a manager with a network namespace: the machine's address there
HOLDER_VARIABLE = "WARREN_LOAD_NETWORK_OF"  # marks the holder of such a namespace with the node's folder
TIMEOUT = 30.0
NEW_MOUNTS = ("unshare", "--mount", "--propagation", "slave")
# Covers the folder $0 with one that has the same entries, except Warren's. The working directory stays the old one.
_COVER = """(cd "$0" && mount -n -t tmpfs -o mode=755 tmpfs "$0" && for name in * .[!.]*; do
    case $name in warren.sock | warren-containerd) continue ;; esac
    if [ -L "./$name" ]; then
        cp -P "./$name" "$0/"
    elif [ -e "./$name" ]; then
        if [ -d "./$name" ]; then mkdir "$0/$name"; else : >"$0/$name"; fi
        mount -n --no-canonicalize --rbind "./$name" "$0/$name"
    fi || [ ! -e "./$name" ] || exit
done) && exec "$@"
"""
_LINK = re.compile(r"/proc/\d+/root/.*")
_CREDENTIALS = struct.Struct("3i")  # pid, uid and gid
PULL_VARIABLES = ("HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "SSL_CERT_FILE", "SSL_CERT_DIR")
# A shell extends the list, because only the new process sees what systemd adds. Go prefers the name in upper case.
_EXTEND = 'NO_PROXY=${NO_PROXY:-$no_proxy}; NO_PROXY=${NO_PROXY:+$NO_PROXY,}$0; export NO_PROXY; exec "$@"'


def bypass_proxy(peers: Sequence[str]) -> list[str]:
    """Return a command prefix that makes the command connect directly to each ``host:port``.

    The prefix execs the command, so the pid does not change.
    """
    remote = [str(peer) for peer in map(addresses.parse, peers) if not peer.is_loopback]
    return ["/bin/sh", "-c", _EXTEND, ",".join(remote)] if remote else []


def pull_settings() -> dict[str, str]:
    """Return the login's settings for image pulls, which a systemd unit does not inherit."""
    return {name: value for name, value in os.environ.items() if name.upper() in PULL_VARIABLES}


def private_run() -> list[str]:
    """Return a command prefix that gives the command its own socket, or [] if the host forbids that.

    The prefix execs the command, so the pid does not change.
    """
    prefix = [*NEW_MOUNTS, *cover(_run_folder())]
    return [] if commands.run([*prefix, "true"], TIMEOUT)[1] else prefix


def cover(folder: str) -> list[str]:
    """Return a command prefix that keeps new entries of a folder private. It must follow NEW_MOUNTS."""
    return ["/bin/sh", "-c", _COVER, folder]


def network_holders(cluster_dir: str) -> dict[str, int]:
    """Return the pids that hold a sandbox's network namespaces, by node."""
    prefix = os.fsencode(f"{HOLDER_VARIABLE}={os.path.realpath(cluster_dir)}/")
    return {
        os.fsdecode(variable[len(prefix) :]): pid
        for pid in process_table.pids()
        for variable in process_table.environment(pid)
        # Any user can fake the mark, and a container may have the same path.
        if variable.startswith(prefix)
        and process_table.user_ids(pid) == {0}
        and not process_table.has_own_folder(pid, cluster_dir)
    }


def network_holder(node_dir: str) -> int | None:
    """Return the pid that holds a manager's network namespace, or None if there is none."""
    return network_holders(os.path.dirname(node_dir)).get(os.path.basename(node_dir))


def own_network(holder: int) -> list[str]:
    """Return a command prefix that runs a manager in a holder's network namespace. The pid does not change."""
    return ["env", warren_nodes.IN_SANDBOX_NETWORK, "nsenter", f"--net=/proc/{holder}/ns/net"]


def socket_conflict(argv: Sequence[str]) -> str:
    """Return why a manager without private_run() must not start, or ""."""
    pid = _foreign_listener() if os.access(_run_folder(), os.W_OK) else None
    joins = warren_command.parse(process_program.arguments(argv)).words[:2] == ("manager", "join")
    if pid is None or (joins and not pid):  # an unknown listener is the first manager, which passed this check
        return ""
    return (
        f"it would delete {SOCKET} of another Warren{f' (process {pid})' if pid else ''}, because this host allows no "
        "mount namespace; use another host, a Linux VM or a privileged container"
    )


def would_delete_foreign_socket(pid: int) -> bool:
    """Return whether a process is a manager whose orderly exit would delete another Warren's socket."""
    try:
        shares_run_folder = os.path.samefile(f"/proc/{pid}/root{_run_folder()}", _run_folder())
    except OSError:
        return False
    if not (shares_run_folder and warren_nodes.command(pid).kind == "manager" and warren_nodes.is_node(pid)):
        return False
    return _foreign_listener() not in (None, pid)


def link_socket(pid: int) -> None:
    """Let the host's command line reach a manager's own socket, if the path is free. A Warren may replace the link."""
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as client:
        client.setblocking(False)
        if client.connect_ex(SOCKET) == errno.ECONNREFUSED and stat.S_ISSOCK(os.lstat(SOCKET).st_mode):
            os.unlink(SOCKET)  # a killed manager left it
        os.symlink(f"/proc/{pid}/root{_run_folder()}/{os.path.basename(SOCKET)}", SOCKET)


def remove_dead_link() -> None:
    """Remove what link_socket() made for a manager that has ended."""
    with contextlib.suppress(OSError):
        if _LINK.fullmatch(os.readlink(SOCKET)) and not os.path.exists(SOCKET):
            os.unlink(SOCKET)


def resolv_conf_conflict(managers: Sequence[str]) -> str:
    """Return why a worker of the cluster with these addresses must not start, or ""."""
    for pid in [] if os.path.exists(RESOLV_CONF) else identity.foreign_nodes():
        runs_containers = warren_nodes.command(pid).kind == "worker" or warren_nodes.is_hybrid(pid)
        uses_file = runs_containers and process_program.contains(pid, (os.path.dirname(RESOLV_CONF).encode(),))
        if uses_file and not warren_nodes.connects_to(pid, managers):
            return (
                f"it would write {RESOLV_CONF}, which another Warren (process {pid}) would then give to its "
                "containers; take another host into the group workers"
            )
    return ""


def claim_resolv_conf(pid_file: str, managers: Sequence[str]) -> None:
    """If RESOLV_CONF is missing before a worker starts, note beside its pid file which name servers it may write."""
    if not os.path.exists(RESOLV_CONF):
        hosts = (address.rpartition(":")[0] for address in managers)
        with open(f"{pid_file}.dns", "w", encoding="utf-8") as claim:
            claim.writelines(f"nameserver {'127.0.0.1' if host == 'localhost' else host}\n" for host in hosts)


def release(pid_file: str) -> None:
    """Remove what a stopped node has left on the fixed paths. A Warren that needs RESOLV_CONF writes it again."""
    remove_dead_link()
    with contextlib.suppress(OSError), open(f"{pid_file}.dns", "rb") as claim:
        os.unlink(claim.name)
        with open(RESOLV_CONF, "rb") as resolv_conf:
            first_nameserver = next((line for line in resolv_conf if line.startswith(b"nameserver ")), None)
        if first_nameserver in claim.readlines():
            os.unlink(RESOLV_CONF)


def _run_folder() -> str:
    return os.path.realpath(os.path.dirname(SOCKET))


def _foreign_listener() -> int | None:
    """Return the pid that listens on the socket, 0 if it is unknown, or None if there is none or we started it."""
    pid = 0
    with socket.socket(socket.AF_UNIX) as client:
        client.settimeout(1.0)
        try:
            client.connect(SOCKET)
        except (BlockingIOError, PermissionError, socket.timeout):
            return 0
        except OSError:
            return None
        if option := getattr(socket, "SO_PEERCRED", 0):
            pid = _CREDENTIALS.unpack(client.getsockopt(socket.SOL_SOCKET, option, _CREDENTIALS.size))[0]
    return None if identity.is_ours(pid) else pid
