# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers and clients in the network namespaces of other processes. So the containers' image needs neither."""

from __future__ import annotations

import asyncio
import contextlib
import http.client
import ipaddress
import socket
import struct
import typing as t

from ....node.system import namespaces
from ..worker_trials.registry_relay import CHUNK_BYTES, copy
from .cases import UntestedError

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable

    Handler = Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[None]]

LOOPBACK, ANY = "127.0.0.1", "0.0.0.0"
PATH = "/ready"
TIMEOUT = 2.0  # seconds for a request
_NAME_HEADER = "X-Served-By"
_DNS_HEADER, _DNS_RECORD = struct.Struct("!6H"), struct.Struct("!HHIH")
_RECURSION_DESIRED, _TYPE_A, _CLASS_IN, _POINTER = 0x100, 1, 1, 0xC0


@contextlib.asynccontextmanager
async def new_network() -> AsyncIterator[int]:
    """Yield the pid of a process whose network namespace has only loopback. It does not outlive us."""
    command = ["unshare", "--net", "/bin/sh", "-c", "ip link set lo up && echo && exec cat"]
    pipe = asyncio.subprocess.PIPE
    holder = await asyncio.create_subprocess_exec(*command, stdin=pipe, stdout=pipe, stderr=asyncio.subprocess.STDOUT)
    try:
        if error := (await t.cast(asyncio.StreamReader, holder.stdout).readline()).strip():
            raise UntestedError(f"this machine made no network namespace: {error.decode(errors='replace')}")
        yield holder.pid
    finally:
        with contextlib.suppress(ProcessLookupError):
            holder.kill()
        await holder.wait()


def _socket(pid: int, kind: socket.SocketKind = socket.SOCK_STREAM) -> socket.socket:
    with namespaces.network_of(pid):
        return socket.socket(socket.AF_INET, kind)


async def _listen(pid: int, address: tuple[str, int], handle: Handler) -> asyncio.Server:
    async def handle_quietly(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
            await handle(reader, writer)

    with namespaces.network_of(pid):
        listener = socket.create_server(address)
    return await asyncio.start_server(handle_quietly, sock=listener)


class Server:
    """Answers HTTP requests for PATH, and any datagram, with its name. ``status`` is that of its HTTP replies."""

    tcp: asyncio.Server

    def __init__(self, pid: int, name: str) -> None:
        self.pid, self.name, self.status = pid, name, http.HTTPStatus.OK
        self._udp = _socket(pid, socket.SOCK_DGRAM)

    @classmethod
    async def start(cls, pid: int, port: int, name: str) -> Server:
        """Listen in the network of a process. Raises OSError."""
        server = cls(pid, name)
        with contextlib.ExitStack() as on_error:
            on_error.enter_context(server._udp).bind((ANY, port))
            server.tcp = await _listen(pid, (ANY, port), server._answer_request)
            on_error.pop_all()
        server._udp.setblocking(False)
        asyncio.get_running_loop().add_reader(server._udp, server._answer_datagram)
        return server

    def close(self) -> None:
        asyncio.get_running_loop().remove_reader(self._udp)
        self._udp.close()
        self.tcp.close()

    async def _answer_request(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        request = await reader.readuntil(b"\r\n\r\n")
        status = self.status if PATH.encode() in request.split()[1:2] else http.HTTPStatus.NOT_FOUND
        head = f"HTTP/1.0 {status.value} {status.phrase}", f"{_NAME_HEADER}: {self.name}", "Content-Length: 0"
        writer.write("\r\n".join((*head, "", "")).encode())

    def _answer_datagram(self) -> None:
        with contextlib.suppress(OSError):
            self._udp.sendto(self.name.encode(), self._udp.recvfrom(CHUNK_BYTES)[1])


class Reply(t.NamedTuple):
    server: str = ""
    """The name of the Server that answered."""
    failure: str = ""
    """What happened instead, such as "got HTTP status 502"."""
    status: int = 0


def _failure(error: Exception) -> Reply:
    return Reply(failure=f"failed ({getattr(error, 'strerror', None) or error})")


def http_request(pid: int, address: str, port: int, host: str = "") -> Reply:
    """Send a request from the network of a process. This blocks, as do the other clients."""
    connection = http.client.HTTPConnection(address, port, timeout=TIMEOUT)
    try:
        with contextlib.closing(connection), namespaces.network_of(pid):
            connection.request("GET", PATH, headers={"Host": host or address})
            response = connection.getresponse()
    except (OSError, http.client.HTTPException) as error:
        return _failure(error)
    name = response.getheader(_NAME_HEADER)
    return Reply(name) if name else Reply("", f"got HTTP status {response.status}", response.status)


def udp_request(pid: int, address: str, port: int) -> Reply:
    try:
        return Reply(_exchange(pid, address, port, b"?").decode(errors="replace"))
    except OSError as error:
        return _failure(error)


def _exchange(pid: int, address: str, port: int, datagram: bytes) -> bytes:
    # Not connected, because a host with several addresses may answer from another one.
    with _socket(pid, socket.SOCK_DGRAM) as client:
        client.settimeout(TIMEOUT)
        client.sendto(datagram, (address, port))
        return client.recv(CHUNK_BYTES)


def resolve(pid: int, server: str, name: str) -> list[str] | None:
    """Return the IPv4 addresses in a name server's answer, or None if it gave no answer that can be read."""
    labels = b"".join(bytes([len(label)]) + label for label in (*name.encode().split(b"."), b""))
    query = _DNS_HEADER.pack(1, _RECURSION_DESIRED, 1, 0, 0, 0) + labels + struct.pack("!HH", _TYPE_A, _CLASS_IN)
    try:
        reply = _exchange(pid, server, 53, query)
        addresses, offset = [], len(query)  # the reply repeats the question
        for _record in range(_DNS_HEADER.unpack_from(reply)[3]):
            while 0 < reply[offset] < _POINTER:
                offset += reply[offset] + 1
            offset += 2 if reply[offset] else 1
            kind, _class, _ttl, size = _DNS_RECORD.unpack_from(reply, offset)
            offset += _DNS_RECORD.size + size
            if (kind, size) == (_TYPE_A, 4):
                addresses.append(str(ipaddress.IPv4Address(reply[offset - size : offset])))
    except (OSError, IndexError, ValueError, struct.error):
        return None
    return addresses


async def relay(source: int, source_port: int, target: int, target_port: int) -> asyncio.Server:
    """Forward a port on loopback in the network of the process ``source`` to one in that of ``target``."""

    async def forward(requests: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        with _socket(target) as connection:
            connection.connect((LOOPBACK, target_port))
            replies, server = await asyncio.open_connection(sock=connection.dup())
        await asyncio.gather(copy(requests, server), copy(replies, client))

    return await _listen(source, (LOOPBACK, source_port), forward)
