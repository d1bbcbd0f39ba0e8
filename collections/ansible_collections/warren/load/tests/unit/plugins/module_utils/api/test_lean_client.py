# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lean client against real servers, held against gRPC's own client."""

from __future__ import annotations

import asyncio
import contextlib
import os
import shutil
import socket
import ssl
import time
import typing as t
from collections.abc import Awaitable, Callable
from pathlib import Path
from unittest.mock import AsyncMock

import hpack
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.module_utils.api import http2, lean_client
from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT, Resolved
from ansible_collections.warren.load.plugins.module_utils.api.client import Client
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import (
    MAX_ERROR_LENGTH,
    DeadlineExceeded,
    NoLeader,
    NotFound,
    NotLeader,
    OutcomeUnknown,
    PermissionDenied,
    Rejected,
    ReplyTooLarge,
    Unimplemented,
    Unreachable,
    WarrenError,
)
from ansible_collections.warren.load.plugins.module_utils.api.http2 import frame
from ansible_collections.warren.load.plugins.module_utils.api.lean_client import LeanClient
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import (
    Recording,
    closed_loop,
    open_loop,
)
from ansible_collections.warren.load.plugins.module_utils.text import untrusted
from ansible_collections.warren.load.tests.support import http2_server
from ansible_collections.warren.load.tests.support.http2_server import Http2Server, Peer, reply, reset

from .conftest import Certificates, ScriptedManager, running

TIMEOUT = 30.0  # seconds; long enough never to matter where a call is answered


def _secret(data: bytes) -> t.Any:
    """A GetSecretByName reply, the one that carries bytes."""
    reply = message("GetSecretByNameResponse")()
    reply.secret.data = data
    return reply


def _echo(**keywords: t.Any) -> ScriptedManager:
    """A manager whose CreateSecret says how much it was sent, and GetSecretByName sends as much as its name says."""
    manager = ScriptedManager(**keywords)

    def create(request: t.Any) -> t.Any:
        reply = message("CreateSecretResponse")()
        reply.secret.name = f"{request.name} {len(request.data)} {sum(request.data)}"
        return reply

    manager.handlers["CreateSecret"] = create
    manager.handlers["GetSecretByName"] = lambda request: _secret(bytes(range(251)) * (int(request.name) // 251 + 1))
    return manager


def _asking(size: int) -> bytes:
    return message("GetSecretByNameRequest")(name=str(size)).SerializeToString()


def _lean(manager: ScriptedManager, resolved: Resolved = PLAINTEXT) -> LeanClient:
    return LeanClient(manager.address, resolved, Dialect.CONTAINERS)


async def _error(call: Callable[[bytes], Awaitable[bytes]], request: bytes = b"") -> WarrenError:
    with pytest.raises(WarrenError) as caught:
        await call(request)
    return caught.value


# --- the same as gRPC


@settings(deadline=None, max_examples=15)
@given(
    replies=st.lists(st.one_of(st.integers(0, 300_000), st.integers(1 << 20, 3 << 20)), max_size=6),
    requests=st.lists(st.one_of(st.integers(0, 16_000), st.integers(60_000, 200_000)), max_size=40),
)
def test_the_same_bytes_as_grpc(replies: list[int], requests: list[int]) -> None:
    calls = [("GetSecretByName", _asking(size)) for size in replies]
    create = message("CreateSecretRequest")
    calls += [
        ("CreateSecret", create(name=str(i), data=b"\x01" * n).SerializeToString()) for i, n in enumerate(requests)
    ]

    async def scenario() -> None:
        manager = _echo()
        async with (
            running(manager),
            Client(manager.address, PLAINTEXT, Dialect.CONTAINERS) as client,
            _lean(manager) as lean,
        ):
            expected = [await client.raw(method)(request, timeout=TIMEOUT) for method, request in calls]
            assert await asyncio.gather(*(lean.raw(method, TIMEOUT)(request) for method, request in calls)) == expected

    asyncio.run(scenario())


def test_more_than_the_windows_hold_each_way(monkeypatch: pytest.MonkeyPatch) -> None:
    """3 MB to the server, past its 64 KiB; and replies past the window we give, made small for it."""
    monkeypatch.setattr(http2, "RECEIVE_WINDOW", 1 << 17)

    async def scenario() -> None:
        manager = _echo()
        async with running(manager), _lean(manager) as lean:
            for _turn in range(20):
                assert len(await lean.raw("GetSecretByName", TIMEOUT)(_asking(100_000))) > 100_000
            request = message("CreateSecretRequest")(name="x", data=b"\x01" * 16_000)
            create = lean.raw("CreateSecret", TIMEOUT)
            replies = await asyncio.gather(*(create(request.SerializeToString()) for _turn in range(200)))
            assert len(replies) == 200
            assert {message("CreateSecretResponse").FromString(reply).secret.name for reply in replies} == {
                "x 16000 16000"
            }

    asyncio.run(scenario())


@pytest.mark.parametrize("streams", [None, 3])
def test_two_hundred_calls_at_once(streams: int | None) -> None:
    """Each gets its own reply; a server that takes three at a time is never given a fourth."""
    most = 0

    async def scenario() -> None:
        manager = ScriptedManager(options=[("grpc.max_concurrent_streams", streams)] if streams else [])
        under_way = 0

        async def answer(request: t.Any) -> t.Any:
            nonlocal under_way, most
            under_way += 1
            most = max(most, under_way)
            await asyncio.sleep(0)
            under_way -= 1
            return _secret(request.name.encode())

        manager.handlers["GetSecretByName"] = answer
        async with running(manager), _lean(manager) as lean:
            call = lean.raw("GetSecretByName", TIMEOUT)
            replies = await asyncio.gather(*(call(_asking(number)) for number in range(200)))
            assert replies == [_secret(str(number).encode()).SerializeToString() for number in range(200)]
            assert lean._connection.calls == {}

    asyncio.run(scenario())
    if streams:
        assert most <= streams


def test_a_server_that_takes_three_has_three_under_way() -> None:
    async def scenario() -> None:
        manager = ScriptedManager(options=[("grpc.max_concurrent_streams", 3)])
        release = asyncio.Event()

        async def answer(_request: t.Any) -> t.Any:
            await release.wait()
            return _secret(b"")

        manager.handlers["GetSecretByName"] = answer
        async with running(manager), _lean(manager) as lean:
            call = lean.raw("GetSecretByName", TIMEOUT)
            futures = [call(_asking(number)) for number in range(5)]
            assert (len(lean._connection.calls), len(lean.waiting)) == (3, 2)
            release.set()
            await asyncio.gather(*futures)

    asyncio.run(scenario())


@pytest.mark.slow
def test_a_reply_that_is_too_large() -> None:
    async def scenario() -> None:
        manager = _echo()
        async with (
            running(manager),
            Client(manager.address, PLAINTEXT, Dialect.CONTAINERS) as client,
            _lean(manager) as lean,
        ):
            error = await _error(lean.raw("GetSecretByName", TIMEOUT), _asking(untrusted.MAX_REPLY_BYTES))
            with pytest.raises(WarrenError) as caught:
                await client.call(
                    "GetSecretByName", message("GetSecretByNameRequest")(name=str(untrusted.MAX_REPLY_BYTES))
                )
            assert type(error) is type(caught.value) is ReplyTooLarge
            assert vars(error) | {"span": None} == vars(caught.value) | {"span": None}
            assert "exceeds the limit of 64 MB" in str(error)
            assert len(await lean.raw("GetSecretByName", TIMEOUT)(_asking(1000))) > 1000  # the connection goes on

    asyncio.run(scenario())


# --- refusals


@pytest.mark.parametrize(
    ("code", "text", "kind"),
    [
        ("UNKNOWN", "not the leader, current leader is at: 10.0.0.2:7946", NotLeader),
        ("UNKNOWN", "no leader elected yet", NoLeader),
        ("UNKNOWN", "service not found: größer 100 % – 容器\n\t%41", NotFound),
        ("UNKNOWN", "", Rejected),
        ("UNKNOWN", "x" * 4000, Rejected),
        ("INTERNAL", "stream broken", OutcomeUnknown),
        ("UNAUTHENTICATED", "no certificate", Rejected),
        ("UNAVAILABLE", "shutting down", Unreachable),
    ],
)
def test_a_refusal_is_the_error_that_grpc_gives(code: str, text: str, kind: type[WarrenError]) -> None:
    async def scenario() -> None:
        manager = ScriptedManager()

        def refuse(_request: t.Any) -> t.Any:
            raise WarrenError(text, code)

        manager.handlers["GetSecretByName"] = refuse
        async with (
            running(manager),
            Client(manager.address, PLAINTEXT, Dialect.CONTAINERS) as client,
            _lean(manager) as lean,
        ):
            error = await _error(lean.raw("GetSecretByName", TIMEOUT))
            with pytest.raises(WarrenError) as caught:
                await client.call("GetSecretByName")
            assert type(error) is type(caught.value) is kind
            assert (error.code, error.details, error.method) == (
                code,
                untrusted.sanitise_line(text[:MAX_ERROR_LENGTH]),
                "GetSecretByName",
            )
            assert vars(error) | {"span": None} == vars(caught.value) | {"span": None}
            assert await _error(lean.raw("GetSecretByName", TIMEOUT)) is not error  # from the headers already known

    asyncio.run(scenario())


def test_a_follower_names_the_leader() -> None:
    async def scenario() -> None:
        manager = ScriptedManager()

        def refuse(_request: t.Any) -> t.Any:
            raise WarrenError("not the leader, current leader is at: 10.0.0.2:7946")

        manager.handlers["CreateSecret"] = refuse
        async with running(manager), _lean(manager) as lean:
            error = await _error(lean.raw("CreateSecret", TIMEOUT))
            assert isinstance(error, NotLeader)
            assert error.raft_address == "10.0.0.2:7946"

    asyncio.run(scenario())


def test_a_method_that_the_server_has_not() -> None:
    async def scenario() -> None:
        manager = _echo()
        async with running(manager), _lean(manager) as lean:
            assert isinstance(await _error(lean.raw("ListNodes", TIMEOUT)), Unimplemented)

    asyncio.run(scenario())


# --- deadlines


def _never(cancelled: asyncio.Event) -> Callable[[t.Any], t.Any]:
    async def answer(_request: t.Any) -> t.Any:
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            cancelled.set()
            raise

    return answer


def test_a_handler_that_never_answers_ends_at_the_deadline() -> None:
    async def scenario() -> None:
        manager = _echo()
        cancelled = asyncio.Event()
        manager.handlers["GetSecretByName"] = _never(cancelled)
        async with running(manager), _lean(manager) as lean:
            error = await _error(lean.raw("GetSecretByName", 0.05))
            assert isinstance(error, DeadlineExceeded)
            assert error.method == "GetSecretByName"
            await cancelled.wait()
            assert await lean.raw("CreateSecret", TIMEOUT)(b"")  # the connection lives on
            assert lean._connection.calls == {}

    asyncio.run(scenario())


def test_a_call_given_up_is_cancelled_at_the_server_too() -> None:
    """Long before the deadline that the server knows of: only our RST_STREAM can tell it."""

    async def scenario() -> None:
        manager = _echo()
        cancelled = asyncio.Event()
        manager.handlers["GetSecretByName"] = _never(cancelled)
        async with running(manager), _lean(manager) as lean:
            future = lean.raw("GetSecretByName", 1000.0)(b"")
            await lean.raw("CreateSecret", TIMEOUT)(b"")  # the first has arrived, then
            future.cancel()
            await asyncio.wait_for(cancelled.wait(), 60)

    asyncio.run(scenario())


def test_a_call_that_still_waits_for_its_turn_ends_at_its_deadline() -> None:
    async def scenario() -> None:
        manager = ScriptedManager(options=[("grpc.max_concurrent_streams", 1)])
        manager.handlers["GetSecretByName"] = _never(asyncio.Event())
        async with running(manager), _lean(manager) as lean:
            first = lean.raw("GetSecretByName", 1000.0)(b"")
            error = await _error(lean.raw("GetSecretByName", 0.01))
            assert isinstance(error, DeadlineExceeded)
            assert "before it could be sent" in error.details
            assert len(manager.calls) <= 1
            assert not first.over
            first.cancel()

    asyncio.run(scenario())


# --- TLS


def _serving(certificates: Certificates, folder: Path) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    (folder / "both.pem").write_bytes(certificates.key + certificates.leaf)
    context.load_cert_chain(folder / "both.pem")
    context.set_alpn_protocols(["h2"])
    return context


def _over_tls(resolved: Resolved, certificates: Certificates, *, mutual: bool = False) -> None:
    async def scenario() -> None:
        manager = _echo(certificates=certificates, mutual=mutual)
        async with running(manager), _lean(manager, resolved) as lean:
            assert len(await lean.raw("GetSecretByName", TIMEOUT)(_asking(2 << 20))) > 2 << 20

    asyncio.run(scenario())


def test_tls_by_ca_file_under_any_name_the_certificate_has(certificates: Certificates) -> None:
    for name in ("localhost", "manager-manager-1"):
        _over_tls(Resolved(True, "ca file", name, certificates.ca_file.read_bytes()), certificates)


def test_tls_by_a_pinned_certificate_as_its_own_root(certificates: Certificates) -> None:
    _over_tls(Resolved(True, "pinned", "localhost", certificates.leaf), certificates)


def test_a_certificate_that_does_not_fit_is_refused(certificates: Certificates) -> None:
    for resolved in (
        Resolved(True, "ca file", "localhost", certificates.other_ca_file.read_bytes()),
        Resolved(True, "ca file", "manager-2", certificates.ca_file.read_bytes()),
    ):
        with pytest.raises(Unreachable, match="certificate verify failed") as caught:
            _over_tls(resolved, certificates)
        assert caught.value.sent is False


def test_the_client_certificate_is_sent_where_there_is_one(certificates: Certificates) -> None:
    root = certificates.ca_file.read_bytes()
    pair = (certificates.key, certificates.leaf)
    _over_tls(Resolved(True, "ca file", "localhost", root, client_pem=pair), certificates, mutual=True)
    with pytest.raises(Unreachable) as caught:  # the server asks for it after our side of the handshake is done
        _over_tls(Resolved(True, "ca file", "localhost", root), certificates, mutual=True)
    assert caught.value.sent is False


def test_plaintext_to_a_tls_server_and_the_reverse(certificates: Certificates) -> None:
    with pytest.raises(Unreachable) as caught:
        _over_tls(PLAINTEXT, certificates)
    assert caught.value.sent is False

    async def scenario() -> None:
        manager = _echo()
        async with running(manager), _lean(manager, Resolved(True, "pinned", root_pem=certificates.leaf)):
            pass

    with pytest.raises(Unreachable) as caught:
        asyncio.run(scenario())
    assert caught.value.sent is False


# --- connections that fail


@contextlib.asynccontextmanager
async def _raw_server(answer: Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[None]]) -> t.Any:
    """The address of a server that says what ``answer`` writes, and then hangs up."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await answer(reader, writer)
        writer.close()

    server = await asyncio.start_server(serve, "127.0.0.1", 0)
    async with server:
        yield f"127.0.0.1:{server.sockets[0].getsockname()[1]}"


def test_nobody_listens() -> None:
    async def scenario() -> None:
        async with _raw_server(_hang_up) as address:
            pass
        lean = LeanClient(address, PLAINTEXT, Dialect.CONTAINERS)
        for call in (lean.open(), lean.__aenter__()):
            with pytest.raises(Unreachable, match=f"failed to connect to {address}") as caught:
                await call
            assert caught.value.sent is False
        with pytest.raises(Unreachable, match=f"failed to connect to {address}") as caught:
            await lean.raw("ListNodes", TIMEOUT)(b"")
        assert (caught.value.sent, caught.value.method) == (False, "ListNodes")
        await lean.__aexit__()

    asyncio.run(scenario())


async def _hang_up(_reader: asyncio.StreamReader, _writer: asyncio.StreamWriter) -> None:
    return


@pytest.mark.parametrize("answer", [b"", b"HTTP/1.1 400 Bad Request\r\n\r\n", bytes((0, 0, 0, 6, 0, 0, 0, 0, 0))])
def test_a_server_that_does_not_speak_http2_is_unreachable(answer: bytes) -> None:
    async def say(_reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        writer.write(answer)

    async def scenario() -> None:
        async with _raw_server(say) as address:
            with pytest.raises(Unreachable, match="failed to connect") as caught:
                await LeanClient(address, PLAINTEXT, Dialect.CONTAINERS).open()
            assert caught.value.sent is False

    asyncio.run(scenario())


def test_a_server_that_says_nothing_is_given_up(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lean_client, "CONNECT_TIMEOUT", 0.01)
    closed = asyncio.Event()

    async def listen(reader: asyncio.StreamReader, _writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(ConnectionError):
            while await reader.read(100):
                pass
        closed.set()

    async def scenario() -> None:
        async with _raw_server(listen) as address:
            with pytest.raises(Unreachable, match="no answer in time"):
                await LeanClient(address, PLAINTEXT, Dialect.CONTAINERS).open()
            await asyncio.wait_for(closed.wait(), 60)  # and the socket is not left behind

    asyncio.run(scenario())


def test_a_connection_lost_under_a_call_leaves_its_outcome_open() -> None:
    """A call that waited for its turn goes to the next connection."""

    async def scenario() -> None:
        greeting = http2_server.settings(http2.MAX_CONCURRENT_STREAMS, 1)
        server = Http2Server(lambda peer, stream: peer.say(reply(stream)) if peer.number else peer.hang_up(), greeting)
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            call = lean.raw("ListNodes", TIMEOUT)
            error, answer = await asyncio.gather(call(b""), call(b""), return_exceptions=True)
            assert isinstance(error, Unreachable)
            assert "the connection was lost" in error.details
            assert (error.sent, error.method) == (True, "ListNodes")
            assert answer == b""

    asyncio.run(scenario())


def test_the_connection_is_opened_again_when_the_server_is_back() -> None:
    async def scenario() -> None:
        manager = _echo()
        await manager.start()
        async with _lean(manager) as lean:
            call = lean.raw("GetSecretByName", TIMEOUT)
            first = await call(_asking(1))
            await manager.stop()
            with pytest.raises(Unreachable):
                [await call(_asking(1)) for _turn in range(1000)]
            await manager.start()
            failed = 0
            while True:
                try:
                    again = await call(_asking(1))
                    break
                except Unreachable as error:
                    assert error.sent is False
                    failed += 1
                    await asyncio.sleep(0.01)
                assert failed < 3000
            assert again == first
        await manager.stop()

    asyncio.run(scenario())


def test_leaving_fails_the_calls_under_way() -> None:
    async def scenario() -> None:
        manager = ScriptedManager()
        manager.handlers["GetSecretByName"] = _never(asyncio.Event())
        async with running(manager):
            async with _lean(manager) as lean:
                future = lean.raw("GetSecretByName", TIMEOUT)(b"")
            with pytest.raises(Unreachable, match="the connection was closed"):
                await future

    asyncio.run(scenario())


# --- what a server or proxy can say, and what gRPC makes of it


@contextlib.asynccontextmanager
async def _both(server: Http2Server, resolved: Resolved = PLAINTEXT) -> t.AsyncIterator[tuple[Client, LeanClient]]:
    async with (
        Client(server.address, resolved, Dialect.CONTAINERS) as client,
        LeanClient(server.address, resolved, Dialect.CONTAINERS) as lean,
    ):
        yield client, lean


async def _outcome(call: Awaitable[object]) -> tuple[str, str]:
    """The kind and code of a call's error."""
    with pytest.raises(WarrenError) as caught:
        await call
    return type(caught.value).__name__, caught.value.code


def _page(status: str) -> Callable[[Peer, int], None]:
    """What a proxy says by itself."""
    headers = http2_server.block(status=status, content_type="text/html")

    def answer(peer: Peer, stream: int) -> None:
        peer.say(frame(http2.HEADERS, http2.END_HEADERS, stream, headers))
        peer.say(frame(http2.DATA, http2.END_STREAM, stream, b"<html>"))

    return answer


def _bare(status: str) -> Callable[[Peer, int], None]:
    ends = http2.END_HEADERS | http2.END_STREAM
    return lambda peer, stream: peer.say(frame(http2.HEADERS, ends, stream, http2_server.block(status=status)))


def _odd_reply(data: bytes, status: str = "0") -> Callable[[Peer, int], None]:
    def answer(peer: Peer, stream: int) -> None:
        peer.say(frame(http2.HEADERS, http2.END_HEADERS, stream, http2_server.block(status="200")))
        peer.say(frame(http2.DATA, 0, stream, data))
        ends = http2.END_HEADERS | http2.END_STREAM
        peer.say(frame(http2.HEADERS, ends, stream, http2_server.block(grpc_status=status)))

    return answer


def _reset(code: int) -> Callable[[Peer, int], None]:
    return lambda peer, stream: peer.say(reset(stream, code))


def _gone(peer: Peer, stream: int) -> None:
    peer.say(http2_server.goaway(stream, 11, b"too_many_pings"))
    peer.hang_up()


ANSWERS: dict[str, Callable[[Peer, int], None]] = {
    **{f"reset {code}": _reset(code) for code in (*range(7), *range(8, 14), 99)},
    **{
        f"HTTP {code}": _page(str(code))
        for code in (103, 200, 204, 302, 400, 401, 403, 404, 413, 429, 500, 502, 503, 504)
    },
    **{f"HTTP {code} alone": _bare(str(code)) for code in (200, 404, 502)},
    "cut short": _odd_reply(b"\x00\x00\x00\x00\x05hell"),
    "compressed": _odd_reply(b"\x01\x00\x00\x00\x05hello"),
    "nothing": _odd_reply(b""),
    "a status of no number": _odd_reply(b"", "x"),
    "a status that is not known": _odd_reply(b"", "99"),
    "gone": _gone,
}


def test_what_a_server_can_say_is_the_same_error_as_with_grpc() -> None:
    async def scenario() -> None:
        answers = iter([answer for answer in ANSWERS.values() for _client in range(2)])

        def answer(peer: Peer, stream: int) -> None:
            next(answers)(peer, stream)

        server = Http2Server(answer)
        differ = {}
        async with server.running(), _both(server) as (client, lean):
            client.wording.explain = AsyncMock(side_effect=lambda error, _request: error)  # it would use up answers
            for what in ANSWERS:
                theirs = await _outcome(client.call("ListNodes", timeout=TIMEOUT))
                ours = await _outcome(lean.raw("ListNodes", TIMEOUT)(b""))
                if ours != theirs:
                    differ[what] = (ours, theirs)
        assert differ == {}

    asyncio.run(scenario())


@pytest.mark.parametrize("tls", [False, True])
def test_a_proxy_is_asked_for_the_same_host_as_by_grpc(tls: bool, certificates: Certificates, tmp_path: Path) -> None:
    async def scenario() -> None:
        context, resolved = None, PLAINTEXT
        if tls:
            context, resolved = _serving(certificates, tmp_path), Resolved(True, "pinned", root_pem=certificates.leaf)
        server = Http2Server(lambda peer, stream: peer.say(reply(stream)), tls=context)
        async with server.running(), _both(server, resolved) as (client, lean):
            await client.raw("ListNodes")(b"", timeout=TIMEOUT)
            await lean.raw("ListNodes", TIMEOUT)(b"")
        theirs, ours = (
            {str(name): str(value) for name, value in hpack.Decoder().decode(payload)}
            for peer in server.peers
            for kind, _flags, _stream, payload in peer.heard
            if kind == http2.HEADERS
        )
        for name in (":authority", ":scheme", ":method", ":path", "te", "content-type"):
            assert theirs[name] == ours[name]

    asyncio.run(scenario())


def test_both_clients_have_the_system_s_names() -> None:
    """127.1 is one to the system, and none to gRPC's own resolver."""

    async def scenario() -> None:
        server = Http2Server(lambda peer, stream: peer.say(reply(stream, b"x")))
        async with server.running():
            server.address = server.address.replace("127.0.0.1", "127.1")
            async with _both(server) as (client, lean):
                assert await client.raw("ListNodes")(b"", timeout=TIMEOUT) == b"x"
                assert await lean.raw("ListNodes", TIMEOUT)(b"") == b"x"

    asyncio.run(scenario())


def test_no_call_fails_where_a_server_closes_connections_gracefully() -> None:
    """After three calls each time, as proxies do after a thousand. What came behind them is sent again."""

    def three(peer: Peer, stream: int) -> None:
        if stream <= 5:
            peer.say(reply(stream, b"x"))
        if stream == 5:
            peer.say(http2_server.goaway(5, 0, b"enough"))

    async def scenario() -> None:
        server = Http2Server(three, http2_server.settings(http2.MAX_CONCURRENT_STREAMS, 4))
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            call = lean.raw("ListNodes", TIMEOUT)
            assert await asyncio.gather(*(call(b"") for _number in range(30))) == [b"x"] * 30
            assert [await call(b"") for _number in range(9)] == [b"x"] * 9
            assert lean.closed == {"the server closed the connection (NO_ERROR: enough)": 13}
            assert len(server.peers) == 13
        async with server.running(), _both(server) as (client, _lean):
            for _number in range(9):
                assert await client.raw("ListNodes")(b"", timeout=TIMEOUT) == b"x"

    asyncio.run(scenario())


def test_a_grpc_server_with_a_maximum_age_of_connections_fails_no_call() -> None:
    async def scenario() -> None:
        manager = _echo(options=[("grpc.max_connection_age_ms", 50), ("grpc.max_connection_age_grace_ms", 60_000)])
        async with running(manager), _lean(manager) as lean:
            call = lean.raw("GetSecretByName", TIMEOUT)
            while lean.closed.total() < 3:
                await asyncio.gather(*(call(_asking(1)) for _number in range(10)))
            assert all("max_age" in why for why in lean.closed)

    asyncio.run(scenario())


def test_a_call_that_the_server_refuses_to_begin_is_sent_again_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    async def scenario() -> None:
        server = Http2Server(lambda peer, stream: peer.say(reply(3) if stream == 3 else reset(stream, 7)))
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            call = lean.raw("ListNodes", TIMEOUT)
            with monkeypatch.context() as patched:
                patched.setattr(
                    lean_client, "MAX_CHECK_INTERVAL", 1000.0
                )  # nothing but the refusal itself brings it back
                assert await call(b"") == b""
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            await lean.raw("ListNodes", TIMEOUT)(b"")
            error = await _error(lean.raw("ListNodes", TIMEOUT))
            assert isinstance(error, Unreachable)
            assert (error.sent, max(server.peers[1].received)) == (False, 13)  # sent five times, no more

    asyncio.run(scenario())


def test_a_reply_after_the_deadline_is_none() -> None:
    """Also where it is there when we come to look."""

    async def scenario() -> None:
        late = asyncio.Event()

        async def answer(peer: Peer, stream: int) -> None:
            await late.wait()
            peer.say(reply(stream))

        tasks = []
        server = Http2Server(lambda peer, stream: tasks.append(asyncio.create_task(answer(peer, stream))))
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            future = lean.raw("ListNodes", 0.05)(b"")
            while not server.peers[0].received:  # noqa: ASYNC110 - it is the server's
                await asyncio.sleep(0)
            late.set()
            await asyncio.sleep(0)
            time.sleep(0.06)  # noqa: ASYNC251 - the generator stands still while the reply comes
            with pytest.raises(DeadlineExceeded):
                await future

    asyncio.run(scenario())


def test_deadlines_need_no_look(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lean_client, "MAX_CHECK_INTERVAL", 1000.0)

    async def scenario() -> None:
        server = Http2Server(lambda _peer, _stream: None)
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            clock = asyncio.get_running_loop().time
            for timeout in (0.02, 0.005):
                long, sent = lean.raw("ListNodes", 1000.0)(b""), clock()
                assert isinstance(await _error(lean.raw("ListNodes", timeout)), DeadlineExceeded)
                assert clock() - sent >= timeout
                assert not long.over
                long.cancel()

    asyncio.run(scenario())


@pytest.mark.parametrize("planned", [True, False])
def test_waiting_for_the_server_s_limits_is_send_lag(planned: bool) -> None:
    """And no fault of the generator: it is not subtracted from what the server took."""

    async def scenario() -> Recording:
        async def when_all_wait(peer: Peer, stream: int) -> None:
            while stream == 1 and len(lean.waiting) < 3:  # noqa: ASYNC110 - it waits for the client
                await asyncio.sleep(0.001)
            peer.say(reply(stream))

        tasks = []
        server = Http2Server(
            lambda peer, stream: tasks.append(asyncio.create_task(when_all_wait(peer, stream))),
            http2_server.settings(http2.MAX_CONCURRENT_STREAMS, 1),
        )
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            call = lean.raw("ListNodes", TIMEOUT)
            if planned:
                return await open_loop(lambda _index: call(b""), [0.0] * 4)
            return await closed_loop(lambda _index: call(b""), 4, 4)

    recording = asyncio.run(scenario())
    assert recording.errors() == {}
    rows = sorted(zip(recording.sent, recording.done, recording.ready, strict=True))
    assert max(recording.ready) < rows[1][0] < rows[2][0] < rows[3][0]
    if planned:
        assert max(recording.send_lag()) > max(recording.own_lag())
        waited = sorted((done - ready) * 1e3 for _sent, done, ready in rows)
        assert sorted(recording.waits(TIMEOUT, lambda _begin, _end: 0.0)) == pytest.approx(waited)


@pytest.mark.skipif(not shutil.which("nginx"), reason="needs nginx")
def test_through_nginx(tmp_path: Path) -> None:
    """Which takes three calls at a time and closes each connection after ten."""

    async def scenario() -> None:
        manager = _echo()
        with socket.create_server(("127.0.0.1", 0)) as free:
            address = f"127.0.0.1:{free.getsockname()[1]}"
        async with running(manager):
            (tmp_path / "nginx.conf").write_text(
                f"daemon off; master_process off; pid {tmp_path}/pid; error_log {tmp_path}/log; events {{}}\n"
                f"http {{ access_log off; client_body_temp_path {tmp_path}/body; keepalive_requests 10;\n"
                f"http2_max_concurrent_streams 3; server {{ listen {address} http2;\n"
                f"location / {{ grpc_pass grpc://{manager.address}; }} location /warren.v1.WarrenAPI/ListNodes "
                "{ return 403; } } }\n"
            )
            arguments = ["-p", str(tmp_path), "-c", str(tmp_path / "nginx.conf"), "-e", str(tmp_path / "log")]
            nginx = await asyncio.create_subprocess_exec("nginx", *arguments)
            try:
                lean = LeanClient(address, PLAINTEXT, Dialect.CONTAINERS)
                while nginx.returncode is None:
                    with contextlib.suppress(Unreachable):
                        await lean.open()
                        break
                async with lean:
                    create = lean.raw("CreateSecret", TIMEOUT)
                    requests = [message("CreateSecretRequest")(data=b"\x01" * size) for size in (0, 100, 200_000) * 20]
                    replies = await asyncio.gather(*(create(request.SerializeToString()) for request in requests))
                    names = [message("CreateSecretResponse").FromString(raw).secret.name.split() for raw in replies]
                    assert [int(sizes[0]) for sizes in names] == [len(request.data) for request in requests]
                    assert lean.closed.total() >= 5
                    assert isinstance(await _error(lean.raw("ListNodes", TIMEOUT)), PermissionDenied)
            finally:
                nginx.terminate()
                await nginx.wait()

    asyncio.run(scenario())


@given(st.text(max_size=300).filter(lambda text: text.isascii()), st.sampled_from([0.0004, 0.25, 1.0, 99_999.0]))
def test_the_headers_are_read_back_by_hpack(name: str, timeout: float) -> None:
    block = lean_client._header_block({":path": f"/{name}", ":authority": "a" * 127}) + lean_client._timeout_header(
        timeout
    )
    headers = {str(key): str(value) for key, value in hpack.Decoder().decode(block)}
    assert (headers[":path"], headers[":authority"]) == (f"/{name}", "a" * 127)
    assert int(headers["grpc-timeout"].removesuffix("m")) >= max(1, timeout * 1000)


def test_calls_that_start_one_another_are_each_recorded_once() -> None:
    """The server refuses call 3 and never answers call 8, and call 6 cannot be made."""

    def answer(peer: Peer, stream: int) -> None:
        if stream == 7:
            peer.say(http2_server.reset(stream, http2.PROTOCOL_ERROR))
        elif stream < 15:
            peer.say(reply(stream))

    made, tasks = [], []

    async def scenario() -> Recording:
        server = Http2Server(answer)
        async with server.running(), LeanClient(server.address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            send = lean.raw("ListNodes", 1000.0)

            def call(index: int) -> t.Awaitable[bytes]:
                tasks.append(asyncio.current_task())
                if index == 6:
                    raise ValueError("no request")
                made.append(send(b""))
                return made[-1]

            recording = await closed_loop(call, 20, 1, drain=0.0, ended=lambda: len(tasks) == 9)
            assert isinstance(made[-1].error, asyncio.CancelledError)
            return recording

    recording = asyncio.run(scenario())
    assert (list(recording.index), recording.left_out) == (list(range(9)), 11)
    failures = {index: row[-1][:10] for index, row in enumerate(recording.rows()) if row[-1]}
    assert failures == {3: "ListNodes:", 6: "no request", 8: "cut off: t"}
    assert [index for index, task in enumerate(tasks) if task] == [0, 4, 7]  # a task wakes only after a failure
    clocks = [moment for pair in zip(recording.sent, recording.done, strict=True) for moment in pair]
    assert clocks == sorted(clocks)


@pytest.mark.parametrize(("end", "why"), [("close_notify", "closed by the server"), ("forged", "SSL")])
def test_tls_that_ends_fails_the_calls_that_have_no_reply(
    end: str, why: str, certificates: Certificates, tmp_path: Path
) -> None:
    def answer(peer: Peer, stream: int) -> None:
        if stream == 3:
            peer.say(reply(1, b"in time"))
            if end == "forged":
                os.write(peer._writer.get_extra_info("socket").fileno(), b"\x17\x03\x03\x00\x20" + bytes(32))
            else:
                peer.hang_up()

    async def scenario() -> None:
        server = Http2Server(answer, tls=_serving(certificates, tmp_path))
        pinned = Resolved(True, "pinned", root_pem=certificates.leaf)
        async with server.running(), LeanClient(server.address, pinned, Dialect.CONTAINERS) as lean:
            first, second = (lean.raw("ListNodes", TIMEOUT)(b"") for _call in range(2))
            assert await first == b"in time"
            with pytest.raises(Unreachable, match=why):
                await second

    asyncio.run(scenario())
