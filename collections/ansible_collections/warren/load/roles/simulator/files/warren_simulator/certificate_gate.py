# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The API of a manager with the switch `client-certificates`: only RequestCertificate works without a certificate.

grpcio either demands a certificate in the handshake or never asks for one. So TLS terminates here, and each connection
is relayed to one of two gRPC servers on loopback. That imitates what a client sees, but provides no security.
"""

from __future__ import annotations

import asyncio
import contextlib
import ssl
from pathlib import Path

import grpc
import grpc.aio

from ansible_collections.warren.load.plugins.module_utils.api.channel import split_address

LOOPBACK = "127.0.0.1"
CHUNK_BYTES = 1 << 16


class _Anonymous(grpc.GenericRpcHandler):
    def __init__(self, api: grpc.GenericRpcHandler) -> None:
        self._api = api

    def service(self, handler_call_details: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler:
        if handler_call_details.method.endswith("/RequestCertificate"):
            return self._api.service(handler_call_details)
        return grpc.unary_unary_rpc_method_handler(_refuse)


async def _refuse(_request: bytes, context: grpc.aio.ServicerContext) -> None:
    await context.abort(grpc.StatusCode.UNAUTHENTICATED, "client certificate required")


class CertificateGate:
    """A TLS proxy in front of ``server``, which serves ``api`` and has not been started."""

    def __init__(self, server: grpc.aio.Server, api: grpc.GenericRpcHandler) -> None:
        self._servers = (server, grpc.aio.server(handlers=(_Anonymous(api),)))
        self._full_port, self._anonymous_port = (
            backend.add_insecure_port(f"{LOOPBACK}:0") for backend in self._servers
        )
        self._listener: asyncio.Server

    async def start(self, address: str, folder: Path) -> None:
        """Listen with the manager's certificate in ``folder``. Raises OSError if the address is in use."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.verify_mode = ssl.CERT_OPTIONAL
        context.load_cert_chain(folder / "node.crt", folder / "node.key")
        context.load_verify_locations(folder / "ca.crt")
        context.set_alpn_protocols(["h2"])
        self._listener = await asyncio.start_server(self._relay, *split_address(address), ssl=context)
        for server in self._servers:
            await server.start()

    async def stop(self, grace: float) -> None:
        self._listener.close()
        await asyncio.gather(*(server.stop(grace) for server in self._servers))

    async def _relay(self, from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        port = self._full_port if to_client.get_extra_info("peercert") else self._anonymous_port
        # asyncio prints a traceback for a connection's handler that is cancelled at shutdown.
        with contextlib.closing(to_client), contextlib.suppress(OSError, asyncio.CancelledError):
            from_server, to_server = await asyncio.open_connection(LOOPBACK, port)
            await asyncio.gather(_copy(from_client, to_server), _copy(from_server, to_client))


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(CHUNK_BYTES):
            writer.write(data)
            await writer.drain()
