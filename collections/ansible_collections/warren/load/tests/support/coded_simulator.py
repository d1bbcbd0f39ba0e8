# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A program: the simulator with proper status codes, texts that say nothing, unique names, and unknown fields."""

from __future__ import annotations

import itertools
import sys
import typing as t

import grpc

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from warren_simulator import cli, service
from warren_simulator.store import varint

_serial = itertools.count()
_TABLES = {"delete_service": "services", "delete_secret": "secrets", "remove_node": "nodes"}


def _add_unknown_fields(record: t.Any) -> None:
    """Give a message and all within it a field of each wire type. Their values and lengths keep changing."""
    for field, value in record.ListFields():
        if field.message_type and not field.message_type.GetOptions().map_entry:
            for inner in [value] if hasattr(value, "ListFields") else value:
                _add_unknown_fields(inner)
    number = next(_serial)
    values = {
        0: varint(number),
        1: bytes(8),
        2: varint(number % 7) + bytes(number % 7),
        3: varint(103 << 3 | 4),
        5: bytes(4),
    }
    record.MergeFromString(b"".join(varint((100 + kind) << 3 | kind) + value for kind, value in values.items()))


def _unary(run: t.Any, request_type: t.Any, write: bool) -> t.Any:
    store, name = run.__self__.store, run.__name__

    async def call(encoded: bytes, context: t.Any) -> bytes:
        request = request_type.FromString(encoded)
        if name in _TABLES and getattr(store, _TABLES[name]).get(request.id) is None:
            await context.abort(grpc.StatusCode.NOT_FOUND, "no")
        if name == "create_service" and store.services.named(request.name):
            await context.abort(grpc.StatusCode.ALREADY_EXISTS, "no")
        reply = message(request_type.DESCRIPTOR.name.removesuffix("Request") + "Response")()
        try:
            reply.MergeFromString(await run(request))
        except service.Refused as error:
            await context.abort(grpc.StatusCode["NOT_FOUND" if "not found" in str(error) else "UNAVAILABLE"], "no")
        _add_unknown_fields(reply)
        return bytes(reply.SerializeToString())

    return call


if __name__ == "__main__":
    service._unary = _unary
    sys.exit(cli.main(sys.argv[1:]))
