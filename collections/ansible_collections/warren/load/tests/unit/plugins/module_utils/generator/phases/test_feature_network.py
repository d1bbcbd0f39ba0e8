# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The servers and clients with which the trials of features try a container's network."""

from __future__ import annotations

import asyncio
import contextlib
import os
import socket
import struct

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.phases.features import network, traffic
from ansible_collections.warren.load.plugins.module_utils.generator.phases.features.network import (
    LOOPBACK,
    Reply,
    Server,
)
from ansible_collections.warren.load.tests.support import netns

needs_namespaces = pytest.mark.skipif(not netns.usable(), reason="needs root on Linux, and network namespaces")


@needs_namespaces
def test_a_server_is_reached_only_in_its_network_or_through_a_relay():
    async def main():
        async with network.new_network() as inside, network.new_network() as outside:

            def ask(pid, port, send=network.http_request):
                return asyncio.to_thread(send, pid, LOOPBACK, port)

            with contextlib.closing(await Server.start(inside, 80, "web")):
                assert await ask(inside, 80) == await ask(inside, 80, network.udp_request) == Reply("web")
                assert await ask(outside, 80) == Reply(failure="failed (Connection refused)")
                with contextlib.closing(await network.relay(outside, 81, inside, 80)):
                    assert await ask(outside, 81) == Reply("web")
                with pytest.raises(OSError, match="in use"):
                    await Server.start(inside, 80, "other")
            assert await ask(inside, 80) == Reply(failure="failed (Connection refused)")
        return inside

    own_network = os.readlink("/proc/self/ns/net")
    assert not os.path.exists(f"/proc/{asyncio.run(main())}")
    assert os.readlink("/proc/self/ns/net") == own_network


def record(name, kind, data):
    return name + struct.pack("!HHIH", kind, 1, 10, len(data)) + data


POINTER, ADDRESS = b"\xc0\x0c", socket.inet_aton("10.0.0.7")


@pytest.mark.parametrize(
    ("records", "addresses"),
    [
        ([record(POINTER, 1, ADDRESS)] * 2, ["10.0.0.7"] * 2),
        ([record(b"\x03web\x00", 5, b"\x01a" + POINTER), record(b"\x01a" + POINTER, 1, ADDRESS)], ["10.0.0.7"]),
        ([record(POINTER, 1, b"")], []),
        ([], []),
        ([record(POINTER, 1, ADDRESS)[:-2]], None),
    ],
    ids=["compressed", "alias", "no address", "no answer", "cut short"],
)
def test_the_addresses_in_a_dns_answer(monkeypatch, records, addresses):
    def answer(_pid, _server, _port, query):
        assert query[12:] == b"\x03web\x06warren\x00\x00\x01\x00\x01"
        return query[:6] + struct.pack("!H", len(records)) + query[8:] + b"".join(records)

    monkeypatch.setattr(network, "_exchange", answer)
    assert network.resolve(1, LOOPBACK, "web.warren") == addresses


def test_no_public_name_server_is_asked(monkeypatch):
    text = "# a comment\n\nnameserver\nnameserver 10.88.0.1\nnameserver 8.8.8.8\nnameserver ::1\nsearch warren lan\n"
    monkeypatch.setattr(traffic.process_table, "read_text", lambda _path: text)
    assert traffic._resolver_of(1) == (["10.88.0.1"], ["warren", "lan"])
