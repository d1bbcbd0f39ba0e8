# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Authenticated connections between managers.

The caller sends a fixed protocol header and a nonce. The listener replies with its own nonce, a random id that
identifies its process, and an HMAC over these values. The caller then authenticates with an HMAC too. These three
messages have fixed sizes, and nothing else is read until they are verified. Every later frame carries an HMAC over its
content and sequence number, with a per-connection key. Frames therefore cannot be forged or replayed, but they are not
encrypted.
"""

from __future__ import annotations

import asyncio
import hmac
import secrets
import struct
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import asyncio_compat
from ansible_collections.warren.load.plugins.module_utils.api.channel import split_address

if t.TYPE_CHECKING:
    from collections.abc import Callable

MAGIC = b"warrenR1"
NONCE = CODE = 32  # bytes of a nonce, and of an HMAC
LIFE = 8  # bytes of the random id of a process
HELLO = len(MAGIC) + NONCE
ANSWER = NONCE + LIFE + CODE
HEAD = struct.Struct(">I")
MAX_FRAME_BYTES = 256 << 20  # maximum frame size, about five times the size of a snapshot of 100 000 containers
MAX_BACKLOG_BYTES = 64 << 20  # frames are dropped once this many bytes are waiting to be sent to a peer

HANDSHAKE_TIMEOUT = 3.0  # seconds that a peer has to complete the handshake
MAX_UNAUTHENTICATED = 32  # maximum unauthenticated connections; beyond this the oldest is closed
CONNECTION_RETRY = 0.2
MAX_QUEUED_MESSAGES = 8  # maximum messages queued per peer while connecting


def _hmac(key: bytes, *parts: bytes) -> bytes:
    return hmac.digest(key, b"".join(parts), "sha256")


def address_of(name: str) -> str:
    """Return the Raft address from a member name, which has the form ``<address>#<random id of the process>``."""
    return name.rpartition("#")[0]


class _Connection(asyncio.Protocol):
    """One end of a connection between managers. It runs the handshake, then sends and receives frames."""

    def __init__(self, network: Network) -> None:
        self.open = False  # True once both ends are authenticated
        self._network = network
        self._nonce = secrets.token_bytes(NONCE)
        self._key = b""
        self._buffer = bytearray()
        self._sent = self._received = 0
        self._transport: asyncio.Transport

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = t.cast("asyncio.Transport", transport)

    def data_received(self, data: bytes) -> None:
        self._buffer += data
        if not self.open:
            self._advance_handshake()
        while self.open and self._read_frame():
            pass

    def connection_lost(self, _exc: Exception | None) -> None:
        self.open = False

    def abort(self) -> None:
        """Close the connection immediately, discarding buffered data."""
        self.open = False
        self._buffer.clear()
        self._transport.abort()

    def _advance_handshake(self) -> None:
        """Advance the handshake with the bytes received so far."""
        raise NotImplementedError

    def _take(self, size: int) -> bytes:
        data = bytes(self._buffer[:size])
        del self._buffer[:size]
        return data

    def _derive_key(self, caller_nonce: bytes, listener_nonce: bytes, process_id: bytes, address: str) -> None:
        self._key = _hmac(self._network.key, caller_nonce, listener_nonce, process_id, address.encode())

    def _proof(self, role: bytes) -> bytes:
        return _hmac(self._key, role)

    def _frame_hmac(self, sender: type[_Connection], number: int, data: bytes) -> bytes:
        return _hmac(self._key, b"L" if sender is _Listener else b"C", number.to_bytes(8, "big"), data)

    def send(self, data: bytes) -> None:
        """Send a frame, or drop it if the connection is closed or the peer has stopped reading."""
        if self.open and self._transport.get_write_buffer_size() < MAX_BACKLOG_BYTES:
            self._sent += 1
            self._transport.write(
                b"".join((HEAD.pack(len(data)), self._frame_hmac(type(self), self._sent, data), data))
            )

    def _read_frame(self) -> bool:
        """Verify and deliver the first buffered frame. Return False if the frame is incomplete or invalid."""
        start = HEAD.size + CODE
        if len(self._buffer) < start:
            return False
        (size,) = HEAD.unpack_from(self._buffer)
        if size > MAX_FRAME_BYTES:
            self.abort()
        if len(self._buffer) < start + size:
            return False
        signature, data = self._take(start)[HEAD.size :], self._take(size)
        self._received += 1
        sender = _Dialer if isinstance(self, _Listener) else _Listener
        if not hmac.compare_digest(signature, self._frame_hmac(sender, self._received, data)):
            self.abort()
            return False
        self._network.on_frame(data, self.send)
        return True


class _Listener(_Connection):
    """The accepting end of a connection. The peer is untrusted until the handshake completes."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        super().connection_made(transport)
        self._network.track_unauthenticated(self)

    def connection_lost(self, exc: Exception | None) -> None:
        super().connection_lost(exc)
        self._network.forget(self)

    def _advance_handshake(self) -> None:
        network = self._network
        if self._key:
            if len(self._buffer) >= CODE:
                self.open = hmac.compare_digest(self._take(CODE), self._proof(b"caller"))
                network.trust(self) if self.open else self.abort()
        elif len(self._buffer) > HELLO or not self._buffer.startswith(MAGIC[: len(self._buffer)]):
            self.abort()  # the peer does not follow the handshake protocol, so it is not a manager
        elif len(self._buffer) == HELLO:
            self._derive_key(self._take(HELLO)[len(MAGIC) :], self._nonce, network.life, network.address)
            self._transport.write(self._nonce + network.life + self._proof(b"listener"))


class _Dialer(_Connection):
    """The connecting end of a connection. ``life`` is a future that resolves to the peer's random process id."""

    def __init__(self, network: Network, address: str) -> None:
        super().__init__(network)
        self._address = address
        self.life: asyncio.Future[str] = asyncio.get_running_loop().create_future()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        super().connection_made(transport)
        self._transport.write(MAGIC + self._nonce)

    def connection_lost(self, exc: Exception | None) -> None:
        super().connection_lost(exc)
        if not self.life.done():
            self.life.set_exception(ConnectionError("the program on that port does not have this cluster's key"))

    def _advance_handshake(self) -> None:
        if len(self._buffer) < ANSWER:
            return
        answer = self._take(ANSWER)
        process_id = answer[NONCE:-CODE]
        self._derive_key(self._nonce, answer[:NONCE], process_id, self._address)
        if not hmac.compare_digest(answer[-CODE:], self._proof(b"listener")):
            self.abort()
            return
        self._transport.write(self._proof(b"caller"))
        self.open = True
        if not self.life.done():
            self.life.set_result(process_id.hex())


class Network:
    """A manager's Raft connections. The manager listens on ``address``; its member name is ``<address>#<random id>``.

    ``on_frame`` is called for each frame from an authenticated manager. It receives the frame and a function for
    sending the reply.
    """

    def __init__(self, address: str, key: bytes, on_frame: Callable[[bytes, Callable[[bytes], None]], None]) -> None:
        self.address = address
        self.key = key
        self.life = secrets.token_bytes(LIFE)
        self.name = f"{address}#{self.life.hex()}"
        self.on_frame = on_frame
        self._server: asyncio.Server | None = None
        self._unauthenticated: dict[_Listener, asyncio.TimerHandle] = {}
        self._authenticated: set[_Listener] = set()
        self._outgoing: dict[str, _Dialer] = {}  # outgoing connections by peer name
        self._dial_tasks: dict[str, asyncio.Task[None]] = {}
        self._queued: dict[str, list[bytes]] = {}

    async def listen(self) -> None:
        """Start listening. Raises OSError if the port is in use."""
        host, port = split_address(self.address)
        self._server = await asyncio.get_running_loop().create_server(lambda: _Listener(self), host, port)

    def close(self) -> None:
        """Stop listening and abort all connections."""
        if self._server:
            self._server.close()
        for task in self._dial_tasks.values():
            task.cancel()
        for connection in (*self._unauthenticated, *self._authenticated, *self._outgoing.values()):
            connection.abort()

    def track_unauthenticated(self, connection: _Listener) -> None:
        """Track a new unauthenticated connection and start its handshake timer.

        If there are too many unauthenticated connections, close the oldest.
        """
        if len(self._unauthenticated) >= MAX_UNAUTHENTICATED:
            oldest = next(iter(self._unauthenticated))
            self.forget(oldest)
            oldest.abort()
        self._unauthenticated[connection] = asyncio.get_running_loop().call_later(HANDSHAKE_TIMEOUT, connection.abort)

    def trust(self, connection: _Listener) -> None:
        """Mark an incoming connection as authenticated."""
        self.forget(connection)
        self._authenticated.add(connection)

    def forget(self, connection: _Listener) -> None:
        """Stop tracking an incoming connection, and cancel its handshake timeout."""
        self._authenticated.discard(connection)
        timer = self._unauthenticated.pop(connection, None)
        if timer:
            timer.cancel()

    async def find(self, address: str) -> str:
        """Connect to the manager at ``address`` and return its member name. Raises OSError on failure."""
        host, port = split_address(address)
        async with asyncio_compat.timeout(HANDSHAKE_TIMEOUT):
            _transport, link = await asyncio.get_running_loop().create_connection(
                lambda: _Dialer(self, address), host, port
            )
            try:
                name = f"{address}#{await link.life}"
            except BaseException:
                link.abort()
                raise
        old, self._outgoing[name] = self._outgoing.get(name), link
        if old:
            old.abort()
        return name

    def send(self, name: str, data: bytes) -> None:
        """Send a frame to a manager, connecting first if needed. Delivery is not guaranteed."""
        link = self._outgoing.get(name)
        if link and link.open:
            link.send(data)
            return
        waiting = self._queued.setdefault(name, [])
        if len(waiting) < MAX_QUEUED_MESSAGES:
            waiting.append(data)
        if name not in self._dial_tasks:
            self._dial_tasks[name] = asyncio.create_task(self._dial(name))

    async def _dial(self, name: str) -> None:
        try:
            # Drop the queued messages if the manager at this address has restarted, which makes it a new member.
            if await self.find(address_of(name)) == name:
                for data in self._queued[name]:
                    self._outgoing[name].send(data)
                return
            await asyncio.sleep(CONNECTION_RETRY)
        except OSError:
            await asyncio.sleep(CONNECTION_RETRY)
        finally:
            del self._queued[name], self._dial_tasks[name]
