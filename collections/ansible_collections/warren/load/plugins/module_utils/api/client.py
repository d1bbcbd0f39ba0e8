# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A gRPC client for one manager's API. It supports both API versions (dialects)."""

from __future__ import annotations

import contextlib
import typing as t

from . import call_times, members
from .channel import GRPC_IMPORT_ERROR, Resolved, open_channel
from .dialect import Dialect
from .errors import AlreadyDeleted, NotFound, Unimplemented, classify, from_rpc
from .lean_client import LeanClient
from .message_classes import PROTOBUF_IMPORT_ERROR
from .schema import METHODS, message
from .wording import Wording

if t.TYPE_CHECKING:
    from google.protobuf.message import Message
if GRPC_IMPORT_ERROR is None:
    import grpc
if PROTOBUF_IMPORT_ERROR is None:
    from google.protobuf.message import DecodeError

CALL_TIMEOUT = 10.0  # seconds; the same timeout as Warren's own CLI


def require_reply(method: str, reply: bytes | None) -> bytes:
    """Return ``reply`` unchanged, or raise WarrenError if gRPC reported success but delivered no message (None)."""
    if reply is None:
        raise classify("INTERNAL", "the reply is an incomplete message", method)
    return reply


def decode_reply(method: str, reply: bytes | None) -> t.Any:
    """Decode a reply from Client.raw() into the response message of ``method``. Raises WarrenError if invalid."""
    reply = require_reply(method, reply)
    try:
        return message(METHODS[method].response).FromString(reply)
    except DecodeError as error:
        details = "the reply is not a Warren message: check which program listens on that address"
        raise classify("INTERNAL", details, method) from error


class Client:
    """A client for one manager, over one connection. Use it as ``async with Client(…) as client``.

    ``address`` is the API's ``host:port``, ``resolved`` is the result of channel.resolve(), and ``name`` identifies the
    manager in messages to the user.
    """

    def __init__(
        self, address: str, resolved: Resolved, dialect: Dialect, *, name: str = "", own_connection: bool = False
    ) -> None:
        self.address = address
        self.dialect = dialect
        self.name = name or address
        self._resolved = resolved
        self.channel = open_channel(address, resolved, own_connection=own_connection)
        self._calls: dict[str, t.Any] = {}
        self.wording = Wording(self._ask, self._is_own)

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(self, *_exc: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Close the connection and cancel the calls in flight."""
        await self.channel.close()

    async def call(self, method: str, request: Message | None = None, timeout: float = CALL_TIMEOUT) -> t.Any:
        """Call ``method`` (canonical name) and return the response message. Raises a WarrenError on failure.

        If ``request`` is None, an empty request is sent. ``timeout`` is in seconds.
        """
        if method not in self._calls:
            rpc = METHODS[method]
            if not self.dialect.supports(method):
                raise Unimplemented(
                    f"servers of dialect {self.dialect.value} have no {method}", "UNIMPLEMENTED", method
                )
            # Decode the reply ourselves, because gRPC returns None for a reply that it cannot decode.
            self._calls[method] = self.channel.unary_unary(
                self.dialect.path(method), request_serializer=message(rpc.request).SerializeToString
            )
        if request is None:
            request = message(METHODS[method].request)()
        with call_times.timing(method):
            try:
                reply = await self._calls[method](request, timeout=timeout)
            except grpc.RpcError as error:
                failure = await self.wording.explain(from_rpc(error, method), request)
                if not isinstance(failure, AlreadyDeleted):
                    raise failure from error
                reply = b""
        return decode_reply(method, reply)

    async def _ask(self, method: str, request: Message) -> t.Any:
        """Make a call that is not counted, and whose error is not explained."""
        try:
            return decode_reply(method, await self.raw(method)(request.SerializeToString(), timeout=CALL_TIMEOUT))
        except grpc.RpcError as error:
            raise from_rpc(error, method) from error

    def _is_own(self, node_id: str) -> bool:
        return members.is_issued_to(self._resolved.certificate, node_id) or node_id == self.name

    def raw(self, method: str) -> t.Any:
        """Return a function that calls ``method`` with an encoded request and returns the encoded reply.

        Use it as ``reply = await call(request_bytes, timeout=…)``. To keep overhead out of timed calls, it raises
        grpc's own errors; convert them with errors.from_rpc().
        """
        return self.channel.unary_unary(self.dialect.path(method))

    def lean(self) -> LeanClient:
        """Return a low-overhead LeanClient with its own connection to this manager, for use in ``async with``."""
        return LeanClient(self.address, self._resolved, self.dialect)


async def detect_dialect(address: str, resolved: Resolved, timeout: float = CALL_TIMEOUT) -> Dialect:
    """Detect the dialect of the manager at ``address`` by checking whether it implements ListContainers."""
    async with Client(address, resolved, Dialect.CONTAINERS) as client:
        try:
            # Filter by a node id that does not exist, so that the reply is empty however many containers there are.
            # Discard the stats of this call, which is expected to fail.
            with call_times.recording(), contextlib.suppress(NotFound):
                await client.call("ListContainers", message("ListContainersRequest")(node_id="-"), timeout)
        except Unimplemented:
            return Dialect.TASKS
        return Dialect.CONTAINERS
