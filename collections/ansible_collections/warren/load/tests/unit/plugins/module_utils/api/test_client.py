# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import asyncio
import typing as t

import grpc.aio
import pytest

from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT
from ansible_collections.warren.load.plugins.module_utils.api.client import Client
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import OutcomeUnknown
from ansible_collections.warren.load.plugins.module_utils.api.schema import SERVICE


def test_a_reply_of_another_program_is_said_to_be_none_of_warrens() -> None:
    async def answer(_request: bytes, _context: t.Any) -> bytes:
        return b"\xff"

    async def call() -> None:
        server = grpc.aio.server()
        handlers = {"ListNodes": grpc.unary_unary_rpc_method_handler(answer)}
        server.add_generic_rpc_handlers((grpc.method_handlers_generic_handler(SERVICE, handlers),))
        port = server.add_insecure_port("127.0.0.1:0")
        await server.start()
        try:
            async with Client(f"127.0.0.1:{port}", PLAINTEXT, Dialect.CONTAINERS) as client:
                await client.call("ListNodes")
        finally:
            await server.stop(None)

    with pytest.raises(
        OutcomeUnknown, match="the reply is not a Warren message: check which program listens on that address"
    ):
        asyncio.run(call())
