# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the containerd through which a Warren process runs its containers. A host may have several."""

from __future__ import annotations

import contextlib
import os
import socket
import struct
from collections.abc import Mapping, Sequence

from ...records.host_report import EMBEDDED, EXTERNAL, NO_CONTAINERD, Runtimes
from ..processes import embedded, identity, warren_nodes
from ..system import process_program, process_table
from . import containerd

# From sock_diag(7).
NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST = 4, 20, 1
UNIX_DIAG_NAME, UNIX_DIAG_PEER = 0, 2
REQUEST = struct.Struct("=IHHII BBHIIIQ")  # nlmsghdr and unix_diag_req
REPLY_HEADER_SIZE = 32  # nlmsghdr and unix_diag_msg


def containerd_socket_of(pid: int) -> str:
    """Return the socket of a node's containerd, or "" if the node runs no containers.

    Its connection is better evidence than its flags: v1.6.0 ignores --containerd-socket.
    """
    connected = (peer for peer in _peer_paths(pid) if os.path.exists(_in_root(pid, f"{peer}.ttrpc")))
    path = next(connected, "") or _socket_from_flags(pid)
    if path == embedded.SOCKET and (own_socket := embedded.socket_of(identity.pid_file_of(pid))):
        return own_socket
    path_in_root = _in_root(pid, path)
    # In another mount namespace, the same path may be another socket.
    return path_in_root if path and os.path.exists(path_in_root) and not _is_same(path_in_root, path) else path


def kind_of(pid: int, containerd_socket: str) -> str:
    """Return which containerd a node has. ``containerd_socket`` is from containerd_socket_of()."""
    if containerd_socket:
        return EMBEDDED if embedded.is_socket(containerd_socket) else EXTERNAL
    if embedded.daemon_of(pid):
        return EMBEDDED
    return NO_CONTAINERD if _starts_plainly(pid) else EXTERNAL


def _starts_plainly(pid: int) -> bool | None:
    """Return whether a node could have been told to use its host's containerd, and was not. None if that is unknown."""
    is_told = warren_nodes.command(pid).is_set(embedded.EXTERNAL_FLAG)
    return not is_told and process_program.contains(pid, (b"external-containerd",))


def survey(sockets: Mapping[int, str], ended_pid_files: Sequence[str] = ()) -> Runtimes:
    """Tell the tested cluster's containerd from other Warrens'.

    ``sockets`` has the sockets of its running nodes, by pid. ``ended_pid_files`` are those of its other nodes.
    """
    other_nodes = (
        pid for pid in process_table.read_process_table() if pid not in sockets and warren_nodes.is_node(pid)
    )
    their_sockets = [path for path in map(containerd_socket_of, other_nodes) if path]
    our_sockets = list(filter(None, [*sockets.values(), *map(embedded.socket_of, ended_pid_files)]))
    existing = list(filter(os.path.exists, containerd.SOCKETS))
    candidates = dict.fromkeys(our_sockets + existing)
    foreign = [path for path in candidates if any(_is_same(path, other) for other in their_sockets)]
    free = [path for path in existing if path not in foreign]
    default = next(iter(our_sockets + free), containerd.SOCKETS[-1])
    usable, answers = containerd.can_ask(default), containerd.is_listening(default)
    return {"foreign": foreign, "default": default, "usable": usable, "answers": answers}


def _is_same(first: str, second: str) -> bool:
    """Return whether two paths name one socket."""
    try:
        return first == second or os.path.samefile(first, second)
    except OSError:
        return False


def _in_root(pid: int, path: str) -> str:
    return f"{process_table.PROC}/{pid}/root{path}"


def _socket_from_flags(pid: int) -> str:
    """Return the containerd socket that a node's command line implies, or "" if it runs no containers."""
    command = warren_nodes.command(pid)
    if process_program.of(pid).is_script or not (command.kind == "worker" or warren_nodes.is_hybrid(pid)):
        return ""
    is_plain = _starts_plainly(pid)
    return containerd.socket_path() if is_plain is None else embedded.SOCKET if is_plain else containerd.SOCKETS[-1]


def _peer_paths(pid: int) -> list[str]:
    """Return the paths of the Unix sockets to which a process is connected, as far as the kernel shows them."""
    inodes, names = process_table.socket_inodes(pid), []
    if not inodes:
        return []
    with (
        contextlib.suppress(OSError),
        socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, NETLINK_SOCK_DIAG) as netlink,
    ):
        netlink.settimeout(1.0)
        peers = (_attribute(netlink, inode, UNIX_DIAG_PEER) for inode in inodes)
        names = [_attribute(netlink, struct.unpack("=I", peer)[0], UNIX_DIAG_NAME) for peer in peers if peer]
    return [os.fsdecode(name.rstrip(b"\0")) for name in names if name.startswith(b"/")]


def _attribute(netlink: socket.socket, inode: int, attribute_type: int) -> bytes:
    """Return one attribute of a Unix socket. It is empty if the socket lacks it, or is of another family."""
    header = (REQUEST.size, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0)
    netlink.send(REQUEST.pack(*header, socket.AF_UNIX, 0, 0, 2**32 - 1, inode, 1 << attribute_type, 2**64 - 1))
    reply = netlink.recv(4096)
    if struct.unpack_from("=IH", reply)[1] != SOCK_DIAG_BY_FAMILY or len(reply) <= REPLY_HEADER_SIZE:
        return b""
    size, reply_type = struct.unpack_from("=HH", reply, REPLY_HEADER_SIZE)
    return reply[REPLY_HEADER_SIZE + 4 : REPLY_HEADER_SIZE + size] if reply_type == attribute_type else b""
