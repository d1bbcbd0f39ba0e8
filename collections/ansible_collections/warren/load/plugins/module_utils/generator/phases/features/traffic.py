# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trials of whether a request can reach a container."""

from __future__ import annotations

import asyncio
import contextlib
import ipaddress
import signal
import socket
import time
import typing as t
from functools import partial

from ....node.netns import iproute
from ....node.system import commands, namespaces, process_table
from ..worker_trials import host
from . import network, records
from .cases import Cases, UntestedError
from .network import Reply, Server

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable

    from ....records.messages import ServiceRecord
    from .bench import Bench

PROXY_PORT, NODE_DNS = 8000, "127.0.0.11"
PUBLISHED, BACKEND_PORT, NAMED_PORT = 81, 82, 83  # in containers. Each trial has its own, for its decoy
HOST_PORTS = (8181, 8182)
DECOY = "a server on the node"
SETTLING = 30.0  # seconds for a route to take effect after Warren has reported its container
REQUESTS = 10  # in a row, so that a route which leads to a dead end now and then does not pass


@contextlib.asynccontextmanager
async def _outside(bench: Bench, port: int) -> AsyncIterator[int]:
    """Yield a process on a new network next to the node, while a decoy listens on the node's ``port``.

    The decoy is the control, and shows if Warren sends a container's requests to the node.
    """
    link, gateway, own = f"outside{port}", f"198.18.{port}.1", f"198.18.{port}.2"  # set aside for tests by RFC 2544
    async with network.new_network() as client:
        veth = f"link add {link} type veth peer name eth0 netns {client}"
        iproute.ip_batch(bench.pid, veth, f"address add {gateway}/30 dev {link}", f"link set {link} up")
        iproute.ip_batch(
            client, f"address add {own}/30 dev eth0", "link set eth0 up", f"route add default via {gateway}"
        )
        with contextlib.closing(await Server.start(bench.pid, port, DECOY)):
            for send in (network.http_request, network.udp_request):
                if failure := await _misses(bench, partial(send, client, bench.options.address, port), {DECOY}):
                    raise UntestedError(f"a request to a server of our own on the node {failure}")
            yield client


async def _misses(bench: Bench, send: Callable[[], Reply], expected: t.Container[str]) -> str:
    """Return what happened if requests did not reach ``expected`` servers, or "". One that is lost is repeated."""
    end, answered = time.monotonic() + SETTLING, 0
    while answered < REQUESTS:
        reply = await asyncio.to_thread(send)
        if reply.server in expected:
            answered += 1
        elif reply.server:
            return f"reached {DECOY if reply.server == DECOY else f'the container {reply.server} of another service'}"
        elif time.monotonic() > end:
            return reply.failure
        else:
            answered = 0
            await bench.pause(1)
    return ""


async def _unreached(bench: Bench, what: str, send: Callable[[], Reply], service: ServiceRecord) -> str:
    """Return why a request, which ``what`` describes, does not reach one of a service's containers, or ""."""
    running = bench.running(service)
    if not (failure := await _misses(bench, send, running)):
        return ""
    if not running or bench.running(service) != running:
        raise UntestedError("its containers changed during the requests")
    if running.keys() - bench.servers.keys():
        return f"{what} {failure}, and the container has no network of its own"
    with namespaces.network_of(min(running.values())):
        is_cut_off = len(socket.if_nameindex()) == 1
    return f"{what} {failure}" + (", and the container has only loopback" if is_cut_off else "")


async def ports(bench: Bench, cases: Cases) -> None:
    """Two services publish the same port of their containers. One of them then gets a new container."""

    def published(port: int) -> list[dict[str, object]]:
        return [{"container_port": PUBLISHED, "host_port": port, "protocol": name} for name in ("tcp", "udp")]

    async def failure_of(index: int, protocol: str) -> str:
        send = network.udp_request if protocol == "UDP" else network.http_request
        what = f"a {protocol} request to the published port {HOST_PORTS[index]}"
        request = partial(send, client, bench.options.address, HOST_PORTS[index])
        return await _unreached(bench, what, request, services[index])

    async with _outside(bench, PUBLISHED) as client:
        services = [await bench.create(serves=PUBLISHED, ports=published(port)) for port in HOST_PORTS]
        old = await bench.started(services[0])
        await bench.started(services[1])
        failure = await failure_of(0, "TCP")
        if failure and (error := _iptables_error(bench)):
            raise UntestedError(f"Warren needs iptables, but {error}")
        if not cases.known("A published TCP port leads to its container", failure):
            return
        cases.known("A published UDP port leads to its container", await failure_of(0, "UDP"))
        cases.known("Another service's port leads to its own container", await failure_of(1, "TCP"))
        for pid in old.values():
            host.send(pid, signal.SIGKILL)
        await bench.started(services[0], other_than=old.values())
        failure = await failure_of(0, "TCP")
        cases.known("A port leads to a container's replacement", failure and f"after a replacement, {failure}")


def _iptables_error(bench: Bench) -> str | None:
    """Return why iptables does not work here, if the node's log shows that it is used."""
    is_used = "iptables" in process_table.read_text(bench.options.log_file)
    return commands.run(["iptables", "-t", "nat", "-nL"], commands.DEFAULT_TIMEOUT)[1] if is_used else None


async def proxy(bench: Bench, cases: Cases) -> None:
    """Two services and a missing one each have an ingress."""

    async def route(host_name: str, service: str) -> Callable[[], Reply]:
        await records.needed(bench, records.INGRESS, host_name, records.ingress_of(host_name, service, BACKEND_PORT))
        return partial(network.http_request, client, bench.options.address, PROXY_PORT, host_name)

    async with _outside(bench, BACKEND_PORT) as client:
        services = [await bench.create(replicas, serves=BACKEND_PORT) for replicas in (2, 1)]
        requests = [await route(f"{index}.test", service.name) for index, service in enumerate(services)]
        to_nowhere = await route("missing.test", "missing")
        for service in services:
            await bench.started(service)
        reply = await asyncio.to_thread(network.http_request, client, bench.options.address, PROXY_PORT, "other.test")
        failure = f"reached {reply.server}" if reply.server else "" if reply.status else reply.failure
        what = f"a request to the proxy's port {PROXY_PORT} for a host without an ingress"
        if not cases.require("The proxy refuses an unknown host", failure and f"{what} {failure}"):
            return
        failure = ""
        for service, request in zip(services, requests, strict=True):
            failure = failure or await _unreached(bench, "a request through the proxy", request, service)
        if cases.known("The proxy leads to a container of the ingress's service", failure):
            server = (await asyncio.to_thread(to_nowhere)).server
            failure = server and f"a request for a service that does not exist reached {server}"
            cases.known("The proxy has no fallback for a missing service", failure)


def _resolver_of(pid: int) -> tuple[list[str], list[str]]:
    """Return a container's name servers and search domains. Public servers are left out, and never asked."""
    servers, domains = [], []
    for line in process_table.read_text(f"/proc/{pid}/root/etc/resolv.conf").splitlines():
        keyword, *values = line.split() or [""]
        if keyword == "search":
            domains = values
        elif keyword == "nameserver":
            with contextlib.suppress(IndexError, ValueError):
                servers += [] if ipaddress.IPv4Address(values[0]).is_global else values[:1]
    return servers, domains


async def _look_up(bench: Bench, pid: int, servers: list[str], names: list[str]) -> list[str] | None:
    """Return the first addresses that a server has for one of the names, or None if no server answers."""
    end = time.monotonic() + SETTLING
    while True:
        answered = False
        for server, name in ((server, name) for server in servers for name in names):
            if addresses := await asyncio.to_thread(network.resolve, pid, server, name):
                return addresses
            answered |= addresses is not None
        if time.monotonic() > end:
            return [] if answered else None
        await bench.pause(1)


async def dns(bench: Bench, cases: Cases) -> None:
    """The container of one service looks up another service, and sends a request to each address that it gets."""

    def failure_of(addresses: list[str] | None, asker: str, servers: list[str]) -> str:
        if addresses is None:
            return f"{asker} got no answer from the name server {' or '.join(servers)}"
        return "" if addresses else f"{asker} got an answer without an address for a service whose containers run"

    asking, named = await bench.create(serves=NAMED_PORT), await bench.create(2, serves=NAMED_PORT)
    client = min((await bench.started(asking)).values())
    await bench.started(named)
    servers, domains = _resolver_of(client)
    of_node = list(dict.fromkeys([NODE_DNS, *servers]))
    failure = failure_of(await _look_up(bench, bench.pid, of_node, [named.name]), "the node", of_node)
    if not cases.require("On the node, a service's name has an address", failure):
        return
    failure = "" if servers else "a container's /etc/resolv.conf names no name server of the cluster"
    if not cases.require("A container has a name server", failure):
        return
    addresses = await _look_up(bench, client, servers, [named.name, *(f"{named.name}.{name}" for name in domains)])
    failure = failure_of(addresses, "a container", servers)
    for address in addresses or ():
        request = partial(network.http_request, client, address, NAMED_PORT)
        failure = failure or await _unreached(bench, f"a request to {address}, from the answer,", request, named)
    cases.known("In a container, a service's name leads to its containers", failure)
