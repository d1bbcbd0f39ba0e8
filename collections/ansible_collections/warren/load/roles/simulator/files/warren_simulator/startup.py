# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that run a manager, `cluster init` and `manager join`, with Warren's steps, output and exit codes."""

from __future__ import annotations

import argparse
import asyncio
import os
import resource
import signal
import sys
import time
import typing as t
from pathlib import Path

# Silence gRPC: it logs every failed handshake, which would let any client fill the disk.
os.environ.setdefault("GRPC_VERBOSITY", "NONE")

import grpc
import grpc.aio

from ansible_collections.warren.load.plugins.module_utils.api import timers
from ansible_collections.warren.load.plugins.module_utils.api.channel import Security, resolve, split_address
from ansible_collections.warren.load.plugins.module_utils.api.client import Client
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.schema import message

from . import certificates, http_server, metrics
from .certificate_gate import CertificateGate
from .manager import Manager, say
from .options import ManagerOptions, add_init_flags, add_join_flags, manager_options
from .raft.key import KeyFileError, make_key, read_key
from .reconciler import Reconciler
from .scheduler import Scheduler
from .service import Api, Service
from .store import set_time

__all__ = ("add_init_flags", "add_join_flags", "start_first", "start_joining")  # cli.py finds these by name

# Warren accepts only TLS 1.3, but gRPC has no setting for the minimum TLS version.
# To refuse TLS 1.2, allow only an ECDSA cipher suite, which cannot work with our RSA key. TLS 1.3 is unaffected.
# gRPC reads the variable when it is first used. Importing api/channel.py clears it, so this must come later.
os.environ["GRPC_SSL_CIPHER_SUITES"] = "ECDHE-ECDSA-AES128-GCM-SHA256"

JOIN_TIMEOUT = 30.0
STATE_FILE = "raft-log.db"  # as in Warren, this file marks a data directory as in use
STOP_GRACE = 2.0
FREEZE_PERIOD = 5.0  # seconds between the stalls that the simulated bug `freeze` causes
PERIODIC_STOP_INTERVAL = 15.0  # seconds between the stalls that the simulated bug `periodic-stop` causes
RULE = "━" * 51


class StartError(Exception):
    """A manager failed to start. The message is printed after `Error:`, and the exit code is 1."""


def _claim_data_dir(options: ManagerOptions, *, reuse: bool) -> None:
    path = Path(options.data_dir)
    try:
        path.mkdir(parents=True, exist_ok=True)
        if (path / STATE_FILE).exists() and not reuse:
            raise StartError(
                "failed to bootstrap cluster: failed to bootstrap cluster: bootstrap only works on new clusters"
            )
        for name in (STATE_FILE, "raft-stable.db", "warren.db"):
            (path / name).write_text("warren simulator: state lives in memory\n", encoding="utf-8")
        (path / "snapshots").mkdir(exist_ok=True)
    except OSError as error:
        raise StartError(f"failed to create manager: failed to create data directory: {error}") from error


async def _make_manager(options: ManagerOptions) -> Manager:
    """Create a manager and start its Raft replica. The first manager also creates the Raft key file."""
    path = Path(options.raft_key_file)
    try:
        if not options.leader:
            make_key(path)
        manager = Manager(options, read_key(path))
        await manager.replica.start()
    except KeyFileError as error:
        raise StartError(str(error)) from error
    except OSError as error:
        raise StartError(f"failed to bootstrap cluster: failed to create transport: {error}") from error
    return manager


def _prepare_tls(manager: Manager) -> certificates.Identity:
    """Create a new CA and return the manager's identity. Like Warren, reuse a certificate that is already on disk."""
    say("Initializing new Certificate Authority...")
    manager.authority = certificates.Authority()
    say("✓ Certificate Authority initialized and saved")
    node_id = manager.options.node_id
    path = certificates.folder("manager", node_id)
    if certificates.has_all_files(path):
        say(f"✓ Certificate already exists at {path}")
    else:
        say(f"Issuing certificate for manager {node_id}...")
        host, _port = split_address(manager.options.bind_addr)
        certificates.write(path, manager.authority.issue_to_manager(node_id, host))
        say(f"✓ Certificate issued and saved to {path}")
    return certificates.read(path)


def _print_header(options: ManagerOptions) -> None:
    if options.leader:
        say("Joining cluster as manager... (Warren simulator)")
        say(f"  Node ID: {options.node_id}")
        say(f"  Bind Address: {options.bind_addr}")
        say(f"  API Address: {options.api_addr}")
        say(f"  Leader: {options.leader}")
    else:
        say("Initializing Warren cluster... (Warren simulator)")
        say(f"  Node ID: {options.node_id}")
        say(f"  Raft Address: {options.bind_addr}")
        say(f"  API Address: {options.api_addr}")
        say(f"  Data Directory: {options.data_dir}")
        if options.dialect is Dialect.CONTAINERS:
            say("  Containerd: None (simulator)")
    say()


def _print_tokens(manager: Manager) -> None:
    api = manager.options.api_addr
    say()
    say(RULE)
    say("  Join Tokens (valid for 24 hours)")
    say(RULE)
    for title, role, hint, command in (
        ("Worker Token:", "worker", "To add a worker node:", "worker start --manager"),
        ("Manager Token:", "manager", "To add a manager node:", "manager join --leader"),
        ("CLI Token (for remote CLI access):", "worker", "To initialize CLI:", "init --manager"),
    ):
        token = manager.tokens.generate(role).text
        say(f"\n{title}\n  {token}\n\n{hint}\n  warren {command} {api} --token {token}")
    say(f"\n{RULE}\n")


async def _serve_api(manager: Manager, identity: certificates.Identity | None) -> grpc.aio.Server:
    """Start the gRPC server and return it. Raises OSError if the address is in use."""
    server = grpc.aio.server(
        options=(
            ("grpc.so_reuseport", 0),  # fail if another manager already listens on this port
            ("grpc.max_receive_message_length", 4 * 2**20),
            ("grpc.max_send_message_length", -1),
        )
    )
    api = Api(Service(manager), manager.dialect)
    server.add_generic_rpc_handlers((api,))
    address = manager.options.api_addr
    if "client-certificates" in manager.defects:
        gate = CertificateGate(server, api)
        await gate.start(address, certificates.folder("manager", manager.options.node_id))
        return gate
    try:
        if identity is None:
            server.add_insecure_port(address)
        else:
            pair = (identity.key, identity.certificate)
            server.add_secure_port(address, grpc.ssl_server_credentials([pair]))
    except RuntimeError as error:
        raise OSError(f"failed to listen: listen tcp {address}: bind: address already in use") from error
    await server.start()
    return server


def _print_http_endpoints(options: ManagerOptions) -> None:
    address = options.http_addr
    say(f"✓ Metrics endpoint: http://{address}/metrics")
    if options.dialect is Dialect.CONTAINERS:
        say("✓ Health endpoints:")
        say(f"  - Health check: http://{address}/health")
        say(f"  - Readiness:    http://{address}/ready")
        say(f"  - Liveness:     http://{address}/live")
    if options.enable_pprof:
        say(f"✓ Profiling endpoints enabled at http://{address}/debug/pprof/")
        say(f"  - Heap profile: http://{address}/debug/pprof/heap")
        say(f"  - CPU profile: http://{address}/debug/pprof/profile")
        say(f"  - Goroutines: http://{address}/debug/pprof/goroutine")


async def _run_manager(manager: Manager, identity: certificates.Identity | None) -> None:
    """Run the control loops and servers of an initialised or joined manager until SIGTERM or SIGINT."""
    options = manager.options
    loop = asyncio.get_running_loop()
    stop = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, stop.set)

    async def collect() -> None:
        await manager.costs.scan(len(manager.store.services) * len(manager.store.containers), loop=True)
        metrics.collect(manager.metrics, manager)

    every, scheduler = manager.clock.every, Scheduler(manager)
    period = manager.defects.timer("scheduler-tick", timers.SCHEDULER_TICK)
    loops = [
        scheduler.run_eagerly() if "eager-scheduler" in manager.defects else every(period, scheduler.tick),
        every(manager.defects.timer("reconciler-tick", timers.RECONCILER_TICK), Reconciler(manager).tick),
        every(timers.METRICS_TICK, collect),
    ]
    if "freeze" in manager.defects:
        loops.append(every(FREEZE_PERIOD, manager.freeze))
    if "periodic-stop" in manager.defects:
        loops.append(every(PERIODIC_STOP_INTERVAL, lambda: manager.freeze("periodic-stop")))
    if manager.leaks.leaks_over_time:
        loops.append(every(manager.clock.factor, manager.leaks.leak_one_second))  # once per real second
    if not options.leader:
        loops.append(manager.register_self())
    tasks = [asyncio.ensure_future(coroutine) for coroutine in loops]
    say("✓ Scheduler started")
    say("✓ Reconciler started")
    metrics.collect(manager.metrics, manager)
    say("✓ Metrics collector started")

    health = http_server.Health() if manager.metrics.fed else None
    if health:
        health.register("raft", True, "bootstrapped")
        health.register("containerd", False, "initializing")
        health.register("api", False, "initializing")
    web = http_server.serve(options.http_addr, manager.metrics, health, loop)
    _print_http_endpoints(options)

    server, problem = None, ""
    try:
        server = await _serve_api(manager, identity)
    except OSError as error:
        problem = f"{'TCP ' if manager.metrics.fed else ''}API server error: {error}"
    if health:
        # Like Warren, report that the API and containerd are up, even if they are not.
        say(f"✓ API server listening on TCP: {options.api_addr} (mTLS)")
        health.register("api", True, "ready")
        health.register("containerd", True, "ready")
        say()
        if options.manager_only:
            say("✓ Node running in MANAGER-ONLY mode")
            say("  - Control plane: Ready")
            say("  - Workload execution: Disabled")
        else:
            tasks.append(asyncio.ensure_future(_embedded_worker(manager)))
            say("✓ Node running in HYBRID mode (manager + worker)")
            say("  - Control plane: Ready")
            say("  - Workload execution: Ready (hollow: it runs no containers)")
        _print_tokens(manager)
        say("Manager is running. Press Ctrl+C to stop.")
    else:
        say()
        say("Manager is running. Press Ctrl+C to stop.")
    if server or health:
        say(f"gRPC API listening on {options.api_addr}")

    if problem:
        print(f"\nError: {problem}", file=sys.stderr, flush=True)
    else:
        await stop.wait()
        say("\nShutting down...")
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
    if server:
        await server.stop(STOP_GRACE)
    manager.replica.close()
    if web:
        web.shutdown()
    say("✓ Shutdown complete")


async def _embedded_worker(manager: Manager) -> None:
    """Run the worker inside a hybrid (manager and worker) node. It reports containers as running immediately."""
    node_id = manager.options.node_id
    await manager.replica.leading.wait()
    resources = {"cpu_cores": os.cpu_count() or 1, "memory_bytes": 8 << 30, "disk_bytes": 100 << 30}
    node = message("Node")(
        id=node_id, role="hybrid", address="localhost", overlay_ip="10.0.0.1", resources=resources, status="ready"
    )
    set_time(node.last_heartbeat, time.time_ns())
    set_time(node.created_at, time.time_ns())
    await manager.try_commit_all([("put", "nodes", node.SerializeToString())])

    async def beat() -> None:
        next_state = {"pending": "running", "running": "complete", "failed": "complete"}
        states = [
            (container.id, next_state[container.actual_state], container.id)
            for container in manager.store.containers.of_node(node_id)
            if container.actual_state == "pending"
            or (container.desired_state == "shutdown" and container.actual_state in next_state)
        ]
        await manager.try_commit_all([("beat", node_id, time.time_ns(), None), ("states", states)])

    await manager.clock.every(timers.HEARTBEAT, beat)


async def _init_cluster(options: ManagerOptions) -> None:
    _claim_data_dir(options, reuse=False)
    manager = await _make_manager(options)
    identity = _prepare_tls(manager) if options.dialect is Dialect.CONTAINERS else None
    say("✓ Cluster initialized successfully")
    await _run_manager(manager, identity)


def _join_rpc_error(error: WarrenError) -> StartError:
    code = "Unknown" if error.code == "UNKNOWN" else error.code.title()
    return StartError(
        f"failed to join cluster: failed to join cluster via RPC: rpc error: code = {code} desc = {error.details}"
    )


def _print_joining(options: ManagerOptions) -> None:
    # Like Warren, print the join token, unless it came from a file.
    token = f"(in {options.token_file})" if options.token_file else options.token
    say(f"Contacting leader at {options.leader} to join cluster...")
    say(f"Node ID: {options.node_id}, Bind Addr: {options.bind_addr}, Token: {token}")


async def _send_join(options: ManagerOptions, security: Security) -> None:
    try:
        resolved = await asyncio.to_thread(resolve, options.leader, security)
    except WarrenError as error:
        raise StartError(f"failed to join cluster: failed to connect to leader: {error}") from error
    async with Client(options.leader, resolved, options.dialect) as client:
        request = message("JoinClusterRequest")(
            node_id=options.node_id, bind_addr=options.bind_addr, token=options.token
        )
        try:
            await client.call("JoinCluster", request, JOIN_TIMEOUT)
        except WarrenError as error:
            raise _join_rpc_error(error) from error


async def _join_cluster(options: ManagerOptions) -> None:
    _claim_data_dir(options, reuse=True)
    if options.dialect is Dialect.CONTAINERS:
        await _fail_to_join(options)
    manager = await _make_manager(options)
    _print_joining(options)
    await _send_join(options, Security(mode="plaintext"))
    if not await manager.replica.wait_until_joined(JOIN_TIMEOUT):
        raise StartError(
            "failed to join cluster: the leader accepted this manager but does not replicate to it; if "
            "an earlier version started the others, take the cluster down and up again"
        )
    say("✓ Successfully joined cluster")
    await _run_manager(manager, None)


async def _fail_to_join(options: ManagerOptions) -> t.NoReturn:
    """Fail as `manager join` does in every Warren release from v1.1.0 to v1.6.0."""
    _print_joining(options)
    path = certificates.folder("cli")
    if "join-quorum-loss" in options.defects:
        await _send_join(options, Security(mode="tls"))
        say("✓ Successfully joined cluster")
    elif not certificates.has_all_files(path):
        raise StartError(
            f"failed to join cluster: failed to connect to leader: CLI certificate not found at {path}. Please run "
            "'warren init' to request a certificate from the manager"
        )
    raise StartError("failed to join cluster: failed to load CA: failed to get CA from storage: CA not found")


def _raise_open_file_limit() -> None:
    """Raise the open file limit to the hard limit, as Go programs do, because each connection needs a descriptor."""
    _soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    try:
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    except (OSError, ValueError):
        pass  # macOS reports an unlimited hard limit, but refuses to set it


def _main(arguments: argparse.Namespace, run: t.Callable[[ManagerOptions], t.Coroutine[object, None, None]]) -> int:
    try:
        options = manager_options(arguments)
        if options.leader:
            split_address(options.leader)
    except ValueError as error:
        print(f"Error: {error}", file=sys.stderr)
        return 1
    _print_header(options)
    _raise_open_file_limit()
    try:
        asyncio.run(run(options))
    except StartError as error:
        print(f"Error: {error}", file=sys.stderr, flush=True)
        return 1
    return 0


def start_first(arguments: argparse.Namespace) -> int:
    """Run `cluster init`: start the first manager of a new cluster."""
    return _main(arguments, _init_cluster)


def start_joining(arguments: argparse.Namespace) -> int:
    """Run `manager join`: start a manager that joins an existing cluster."""
    return _main(arguments, _join_cluster)
