# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a cluster's manager or worker among the processes of a host, however it was started.

A process counts only if it runs Warren's program, and uses one of the cluster's API addresses: a manager listens there,
and a worker connects there. Each question is answered by the best evidence that the login user can read: the program's
file before its name, and the process's sockets before its flags. If two processes fit equally well, neither is chosen.
"""

from __future__ import annotations

import enum
import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ..state import trusted_paths
from ..system import addresses, process_program, process_table
from . import warren_command

NOT_RUNNING = "no such process is running on the host"
# Every build contains the names of the API and of the Raft library. A client or a gRPC proxy has only the first.
SIGNATURE = (b"warren.v1.WarrenAPI", b"hashicorp/raft")
ANY_HOST = "*"  # placeholder for a manager whose address, as seen from this host, is unknown
IN_SANDBOX_NETWORK = "WARREN_LOAD_OWN_NETWORK=1"  # in the environment of a sandbox's manager with a namespace
PORT_PUBLISHER = "docker-proxy"  # listens on the host in place of a process in a container


class Fit(enum.IntEnum):
    """How well a process's address fits the cluster's."""

    NONE = 0
    TRANSLATED = 1  # only the port is the same, but the host may have several addresses or be behind NAT
    EXACT = 2


@dataclass(frozen=True)
class _Candidate:
    """A process that may be Warren's. Unless ``owns_sockets`` is true, ``sockets`` are all those of its user."""

    pid: int
    command: warren_command.ParsedCommand
    sockets: list[process_table.Socket]
    owns_sockets: bool

    @property
    def address(self) -> addresses.Address:
        """The API address on the command line."""
        return addresses.parse(self.command.api_address)


def find(kind: str, api_addresses: Sequence[str], name: str = "") -> tuple[int | None, str]:
    """Find the manager that listens on one of ``api_addresses``, or the worker that connects to one of them.

    Returns ``(pid, "")`` or ``(None, reason)``. Among equals, the process whose node id is ``name`` is chosen. For a
    worker, a wildcard address stands for a manager on the worker's own host.
    """
    cluster_addresses = [addresses.parse(address) for address in api_addresses]
    listeners = _listeners(cluster_addresses) if kind == "manager" else []
    ranks, rejections = {}, []
    for process in _candidates(kind, listeners):
        if process.command.kind == kind and not _runs_warren(process):
            continue
        fit_of = _manager_fit if kind == "manager" else _worker_fit
        fit = max(fit_of(process, address) for address in cluster_addresses)
        if not fit:
            rejections.append(
                f"the {kind} with pid {process.pid} uses {_printable(process.address)}, not {api_addresses[0]}"
            )
        elif process_table.is_trusted(process.pid) or (
            kind == "manager" and _listens_on(process, process.address, *cluster_addresses)
        ):
            ranks[process.pid] = (fit, process.command.node_id == name)
        else:  # any user can start a process that looks right, but only one can hold the port
            owner = " and ".join(sorted(map(trusted_paths.user_name, process_table.user_ids(process.pid))))
            rejections.insert(0, f"process {process.pid} belongs to {owner}, not to root or the login user")
    best = [pid for pid, rank in ranks.items() if rank == max(ranks.values())]
    # A wrapper may look exactly like Warren, but it is the parent of the real process.
    best = [pid for pid in best if pid not in map(process_table.parent, best)]
    if len(best) == 1:
        return best[0], ""
    if best:
        return None, f"{len(best)} processes on the host match"
    return None, next(iter([*_other_listener(kind, cluster_addresses, listeners), *rejections]), NOT_RUNNING)


def servers(api_addresses: Sequence[str]) -> list[str]:
    """Return where a manager that find() has not accepted may listen: on its own address, or on the cluster's port."""
    managers = (process for process in _candidates("manager", ()) if not process_table.has_own_network(process.pid))
    found = [_printable(process.address) for process in managers if _runs_warren(process)]
    ports = {addresses.parse(address).port for address in api_addresses}
    return sorted({*found, *(address for port in ports for address in process_table.listen_addresses(port))})


def workers_of(api_addresses: Sequence[str]) -> list[int]:
    """Return all workers that certainly connect to one of the addresses. The same port is not enough.

    A worker in another network namespace belongs to another host, as far as an inventory is concerned.
    """
    local_workers = (process for process in _candidates("worker", ()) if not process_table.has_own_network(process.pid))
    trusted = (process for process in local_workers if process_table.is_trusted(process.pid) and _runs_warren(process))
    return [process.pid for process in trusted if connects_to(process.pid, api_addresses)]


def connects_to(pid: int, api_addresses: Sequence[str]) -> bool:
    """Return whether a worker uses one of the addresses, and not just the same port."""
    process = _Candidate(pid, command(pid), *process_table.tcp_sockets(pid))
    return any(_worker_fit(process, addresses.parse(address)) is Fit.EXACT for address in api_addresses)


def behind(pid: int) -> int:
    """Return the manager or worker that a wrapper, such as a script or sudo, has started. Otherwise return ``pid``."""
    family = process_table.with_descendants([pid])
    for member in family if len(family) > 1 else ():
        parsed = command(member)
        if parsed.kind and _runs_warren(_Candidate(member, parsed, *process_table.tcp_sockets(member))):
            return member
    return pid


def is_node(pid: int) -> bool:
    """Return whether a process is known to be a manager or worker of any Warren cluster."""
    return bool(command(pid).kind) and bool(_has_signature(pid))


def is_in_sandbox_network(pid: int) -> bool:
    """Return whether a process is known to be a sandbox's manager with a network namespace of its own."""
    return IN_SANDBOX_NETWORK.encode() in process_table.environment(pid)


def command(pid: int) -> warren_command.ParsedCommand:
    """Return a process's subcommands and flags."""
    return warren_command.parse(process_program.arguments(process_table.command_line(pid)))


def data_dir(pid: int) -> str | None:
    """Return the absolute path of a process's data folder, or None if it cannot be read."""
    folder = command(pid).data_dir
    path = os.path.join(process_table.working_dir(pid), folder) if folder else ""
    return path if os.path.isabs(path) else None


def is_hybrid(pid: int) -> bool:
    """Return whether a manager is also a worker: its command has the flag --manager-only, and that flag is off."""
    parsed = command(pid)
    may_be_hybrid = parsed.words[:2] == ("cluster", "init") and not parsed.is_set("--manager-only")
    return may_be_hybrid and bool(process_program.contains(pid, (b"manager-only",)))


def _listeners(cluster_addresses: Sequence[addresses.Address]) -> list[int]:
    """Return the visible processes that listen on the addresses."""
    pids = (process_table.listener_pid(address.port, host=address.host) for address in cluster_addresses)
    return [pid for pid in pids if pid is not None]


def _candidates(kind: str, listeners: Sequence[int]) -> Iterator[_Candidate]:
    """Yield the processes with the subcommands of ``kind``, and the listeners that run Warren with any arguments."""
    for pid, argv in process_table.all_arguments().items():
        parsed = warren_command.parse(process_program.arguments(argv))
        if pid != os.getpid() and (parsed.kind == kind or (pid in listeners and _has_signature(pid))):
            yield _Candidate(pid, parsed, *process_table.tcp_sockets(pid))


def _has_signature(pid: int) -> bool | None:
    return process_program.contains(pid, SIGNATURE)


def _runs_warren(process: _Candidate) -> bool:
    """Return whether a process with a node's arguments is that node, and not a wrapper, an editor or the like."""
    program = process_program.of(process.pid)
    if program.is_script:  # the simulator's workers are hollow, so only its managers stand in for Warren
        return process.command.kind == "manager" and "warren" in program.name and _uses_its_address(process)
    # A Go program always has several threads. A child that Warren has just forked has only one.
    usage = process_table.usage(process.pid)
    if usage is None or usage.threads == 1:
        return False
    has_signature = _has_signature(process.pid)
    # The file may be compressed, or unreadable. Then the process must also act as its command line says.
    may_be_warren = "warren" in program.name or (has_signature is None and process_table.has_proc())
    return bool(has_signature) or (may_be_warren and _uses_its_address(process))


def _uses_its_address(process: _Candidate) -> bool:
    """Return whether a process has a socket with the port on its command line, or there is no way to tell."""
    if not process_table.has_proc():
        return True
    if process.command.kind == "manager":
        return _listens_on(process, process.address)
    return any(
        not row.listening and addresses.parse(row.remote).port == process.address.port for row in process.sockets
    )


def _listens_on(process: _Candidate, *cluster_addresses: addresses.Address) -> bool:
    return any(_bound_addresses(process, address.port) for address in cluster_addresses)


def _bound_addresses(process: _Candidate, port: int) -> list[addresses.Address]:
    listening = (addresses.parse(row.local) for row in process.sockets if row.listening)
    return [address for address in listening if address.port == port]


def _manager_fit(process: _Candidate, cluster_address: addresses.Address) -> Fit:
    """Return how well the address on which a manager listens fits one of the cluster's."""
    if process_table.has_own_network(process.pid):
        reachable = process.address.port == cluster_address.port and not process.address.is_loopback
        if reachable and is_in_sandbox_network(process.pid):  # other sandboxes have the same ports
            return Fit.EXACT if process.address.same_as(cluster_address) else Fit.NONE
        return Fit.TRANSLATED if reachable and _may_lead_to_a_container(cluster_address) else Fit.NONE
    bound = _bound_addresses(process, cluster_address.port) if process.owns_sockets else []
    if not bound and process.owns_sockets and _listeners([cluster_address]):
        return Fit.NONE  # it has not got the port that it asks for
    return max(
        Fit.EXACT
        if address.is_wildcard and address.port == cluster_address.port
        else _compare(address, cluster_address)
        for address in bound or [process.address]
    )


def _may_lead_to_a_container(cluster_address: addresses.Address) -> bool:
    holders = [process_program.of(pid).name for pid in _listeners([cluster_address])]
    return holders == [PORT_PUBLISHER] if holders else not cluster_address.is_loopback


def _worker_fit(process: _Candidate, cluster_address: addresses.Address) -> Fit:
    """Return how well the address to which a worker connects fits one of the cluster's."""
    flag_address = process.address
    if cluster_address.host == ANY_HOST:
        reachable = flag_address.port == cluster_address.port and not flag_address.is_loopback
        return Fit.TRANSLATED if reachable else Fit.NONE
    peers = (addresses.parse(row.remote) for row in process.sockets if process.owns_sockets and not row.listening)
    if not process_table.has_own_network(process.pid) and any(peer.same_as(cluster_address) for peer in peers):
        return Fit.EXACT
    if flag_address.port != cluster_address.port:
        return Fit.NONE
    if process_table.has_own_network(process.pid):  # its loopback is not the host's
        unreachable = flag_address.is_loopback or cluster_address.is_wildcard
        return Fit.NONE if unreachable else _compare(flag_address, cluster_address)
    if cluster_address.is_wildcard:
        # Every address of this host leads to the manager, if the manager listens on all of them.
        bound = map(addresses.parse, process_table.listen_addresses(cluster_address.port))
        fallback_fit = Fit.NONE if process_table.has_proc() else Fit.TRANSLATED
        local_fit = Fit.EXACT if any(address.is_wildcard for address in bound) else fallback_fit
        return local_fit if flag_address.is_local else Fit.NONE
    # Go connects to loopback if it is given a wildcard address.
    destination = addresses.Address("localhost", flag_address.port) if flag_address.is_wildcard else flag_address
    return _compare(destination, cluster_address)


def _compare(node_address: addresses.Address, cluster_address: addresses.Address) -> Fit:
    if node_address.same_as(cluster_address):
        return Fit.EXACT
    # NAT never applies to loopback, or to one of this host's own IP addresses.
    without_nat = (
        node_address.is_loopback
        or cluster_address.is_loopback
        or (not cluster_address.is_name and cluster_address.is_local)
    )
    return Fit.NONE if node_address.port != cluster_address.port or without_nat else Fit.TRANSLATED


def _other_listener(
    kind: str, cluster_addresses: Sequence[addresses.Address], listeners: Sequence[int]
) -> Iterator[str]:
    """Yield the reason why the process on a manager's port was not chosen, if there is such a process."""
    if listeners and not is_node(listeners[0]):
        name = _printable(process_program.of(listeners[0]).name)
        yield f"process {listeners[0]} ({name}) listens on {cluster_addresses[0]}, but is not a Warren manager"
    elif kind == "manager" and process_table.has_hidden_listener(cluster_addresses[0].port, cluster_addresses[0].host):
        yield f"the login user cannot see which process listens on {cluster_addresses[0]}: log in as root"


def _printable(value: object) -> str:
    return "".join(filter(str.isprintable, str(value)))[:80]
