# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Authenticated connections between managers.

The caller sends MAGIC and a nonce. The listener replies with its own nonce, its life (a random number of the process)
and an HMAC over all of them. Then the caller proves itself in the same way. These three messages have fixed sizes, and
nothing else is read before they are verified. Every later frame carries an HMAC over its content and its number, with a
key that only this connection has. So frames can be neither forged nor replayed; they are not encrypted.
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
NONCE = CODE = 32
LIFE = 8
HELLO = len(MAGIC) + NONCE
ANSWER = NONCE + LIFE + CODE
HEAD = struct.Struct(">I")
LARGEST_FRAME = 256 << 20  # of an authenticated manager; a snapshot of 100 000 containers takes a fifth
LARGEST_BACKLOG = 64 << 20  # unsent bytes to a manager that does not read

HANDSHAKE_TIMEOUT = 3.0  # seconds
STRANGERS = 32  # unauthenticated connections; one more closes the oldest
CONNECTION_RETRY = 0.2
KEPT_FOR_LATER = 8  # messages that wait for a connection


def _code(key: bytes, *parts: bytes) -> bytes:
    return hmac.digest(key, b"".join(parts), "sha256")


def address_of(name: str) -> str:
    """The Raft address in a member's name, which is ``address#life``."""
    return name.rpartition("#")[0]


class _Connection(asyncio.Protocol):
    """One end of a connection: the handshake, then frames in both directions."""

    def __init__(self, network: Network) -> None:
        self.open = False  # both ends are authenticated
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
            self._prove()
        while self.open and self._read_frame():
            pass

    def connection_lost(self, _exc: Exception | None) -> None:
        self.open = False

    def abort(self) -> None:
        """Close the connection at once."""
        self.open = False
        self._buffer.clear()
        self._transport.abort()

    def _prove(self) -> None:
        """Continue the handshake with what is in the buffer."""
        raise NotImplementedError

    def _take(self, size: int) -> bytes:
        taken = bytes(self._buffer[:size])
        del self._buffer[:size]
        return taken

    def _agree(self, caller: bytes, listener: bytes, life: bytes, address: str) -> None:
        self._key = _code(self._network.key, caller, listener, life, address.encode())

    def _proof(self, who: bytes) -> bytes:
        return _code(self._key, who)

    def _frame_code(self, sender: type[_Connection], number: int, data: bytes) -> bytes:
        return _code(self._key, b"L" if sender is _Listener else b"C", number.to_bytes(8, "big"), data)

    def send(self, data: bytes) -> None:
        """Send a frame. It is dropped if the connection is closed or the peer does not read."""
        if self.open and self._transport.get_write_buffer_size() < LARGEST_BACKLOG:
            self._sent += 1
            self._transport.write(
                b"".join((HEAD.pack(len(data)), self._frame_code(type(self), self._sent, data), data))
            )

    def _read_frame(self) -> bool:
        """Deliver the first frame in the buffer; False if it is not complete."""
        start = HEAD.size + CODE
        if len(self._buffer) < start:
            return False
        (size,) = HEAD.unpack_from(self._buffer)
        if size > LARGEST_FRAME:
            self.abort()
        if len(self._buffer) < start + size:
            return False
        code, data = self._take(start)[HEAD.size :], self._take(size)
        self._received += 1
        other = _Caller if isinstance(self, _Listener) else _Listener
        if not hmac.compare_digest(code, self._frame_code(other, self._received, data)):
            self.abort()
            return False
        self._network.on_frame(data, self.send)
        return True


class _Listener(_Connection):
    """The listener's end. The caller may be anybody until the handshake is over."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        super().connection_made(transport)
        self._network.greet(self)

    def connection_lost(self, exc: Exception | None) -> None:
        super().connection_lost(exc)
        self._network.forget(self)

    def _prove(self) -> None:
        network = self._network
        if self._key:
            if len(self._buffer) >= CODE:
                self.open = hmac.compare_digest(self._take(CODE), self._proof(b"caller"))
                network.trust(self) if self.open else self.abort()
        elif len(self._buffer) > HELLO or not self._buffer.startswith(MAGIC[: len(self._buffer)]):
            self.abort()  # a manager waits for the reply before it sends more
        elif len(self._buffer) == HELLO:
            self._agree(self._take(HELLO)[len(MAGIC) :], self._nonce, network.life, network.address)
            self._transport.write(self._nonce + network.life + self._proof(b"listener"))


class _Caller(_Connection):
    """The caller's end. ``life``: the listener's, once it is authenticated."""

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

    def _prove(self) -> None:
        if len(self._buffer) < ANSWER:
            return
        answer = self._take(ANSWER)
        life = answer[NONCE:-CODE]
        self._agree(self._nonce, answer[:NONCE], life, self._address)
        if not hmac.compare_digest(answer[-CODE:], self._proof(b"listener")):
            self.abort()
            return
        self._transport.write(self._proof(b"caller"))
        self.open = True
        if not self.life.done():
            self.life.set_result(life.hex())


class Network:
    """This manager's connections. It listens on ``address``; its ``name`` is ``address#life``.

    ``on_frame`` gets each frame of an authenticated manager, and a function that sends the reply.
    """

    def __init__(self, address: str, key: bytes, on_frame: Callable[[bytes, Callable[[bytes], None]], None]) -> None:
        self.address = address
        self.key = key
        self.life = secrets.token_bytes(LIFE)
        self.name = f"{address}#{self.life.hex()}"
        self.on_frame = on_frame
        self._server: asyncio.Server | None = None
        self._strangers: dict[_Listener, asyncio.TimerHandle] = {}
        self._trusted: set[_Listener] = set()
        self._links: dict[str, _Caller] = {}  # by the name of who listens
        self._calls: dict[str, asyncio.Task[None]] = {}
        self._waiting: dict[str, list[bytes]] = {}

    async def listen(self) -> None:
        """Start listening; OSError if the port is taken."""
        host, port = split_address(self.address)
        self._server = await asyncio.get_running_loop().create_server(lambda: _Listener(self), host, port)

    def close(self) -> None:
        """Close all connections at once."""
        if self._server:
            self._server.close()
        for call in self._calls.values():
            call.cancel()
        for connection in (*self._strangers, *self._trusted, *self._links.values()):
            connection.abort()

    def greet(self, connection: _Listener) -> None:
        """Count a new connection, and make room for it."""
        if len(self._strangers) >= STRANGERS:
            oldest = next(iter(self._strangers))
            self.forget(oldest)
            oldest.abort()
        self._strangers[connection] = asyncio.get_running_loop().call_later(HANDSHAKE_TIMEOUT, connection.abort)

    def trust(self, connection: _Listener) -> None:
        """The caller is authenticated."""
        self.forget(connection)
        self._trusted.add(connection)

    def forget(self, connection: _Listener) -> None:
        """The connection is closed, or no longer a stranger's."""
        self._trusted.discard(connection)
        timer = self._strangers.pop(connection, None)
        if timer:
            timer.cancel()

    async def find(self, address: str) -> str:
        """Connect to the manager on ``address`` and return its name; OSError if none has this cluster's key."""
        host, port = split_address(address)
        async with asyncio_compat.timeout(HANDSHAKE_TIMEOUT):
            _transport, link = await asyncio.get_running_loop().create_connection(
                lambda: _Caller(self, address), host, port
            )
            try:
                name = f"{address}#{await link.life}"
            except BaseException:
                link.abort()
                raise
        old, self._links[name] = self._links.get(name), link
        if old:
            old.abort()
        return name

    def send(self, name: str, data: bytes) -> None:
        """Send a frame to a manager. It may be lost."""
        link = self._links.get(name)
        if link and link.open:
            link.send(data)
            return
        waiting = self._waiting.setdefault(name, [])
        if len(waiting) < KEPT_FOR_LATER:
            waiting.append(data)
        if name not in self._calls:
            self._calls[name] = asyncio.create_task(self._call(name))

    async def _call(self, name: str) -> None:
        try:
            # A restarted manager is another member, and these messages are not for it.
            if await self.find(address_of(name)) == name:
                for data in self._waiting[name]:
                    self._links[name].send(data)
                return
            await asyncio.sleep(CONNECTION_RETRY)
        except OSError:
            await asyncio.sleep(CONNECTION_RETRY)
        finally:
            del self._waiting[name], self._calls[name]
