# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that run hollow workers: `worker start` runs one worker, and `hollow-workers start` runs a fleet."""

from __future__ import annotations

import argparse
import asyncio
import os
import sys
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.api.channel import Resolved, Security, resolve, split_address
from ansible_collections.warren.load.plugins.module_utils.api.client import Client
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.known_defects import OF_HOLLOW_WORKERS, ORPHANS
from ansible_collections.warren.load.plugins.module_utils.api.schema import message

from . import tokens
from .containers import SOCKET, Containerd, ContainerWorker, CtrError
from .fleet import FleetOptions, run_fleet
from .hollow import DEFECTS, Behaviour

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from . import wire


def _parse_address(text: str) -> str:
    try:
        split_address(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from error
    return text


def _number_parser(low: float, high: float, description: str) -> Callable[[str], float]:
    def convert(text: str) -> float:
        try:
            value = float(text)
        except ValueError:
            value = float("nan")
        if not low <= value <= high:
            raise argparse.ArgumentTypeError(f"{text!r} is not {description}")
        return value

    return convert


def _parse_count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text!r} is not a whole number of 1 or more")
    return int(text)


def _parse_manager_map(text: str) -> dict[str, str]:
    pairs = [pair.partition("=") for pair in text.split(",") if pair]
    for raft, equals, api in pairs:
        if not (equals and raft):
            raise argparse.ArgumentTypeError(f"{text!r} is not a list of RAFT=API addresses, separated by commas")
        _parse_address(api)
    return {raft: api for raft, _equals, api in pairs}


def _add_common_flags(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--manager", type=_parse_address, default="127.0.0.1:8080", help="API address of the manager to connect to")
    add(
        "--dialect",
        choices=("auto", "tasks", "containers"),
        default="auto",
        help="the server's dialect (auto: detect it)",
    )
    add(
        "--heartbeats",
        choices=("full", "changes"),
        default="full",
        help="report the states of all containers, or only changes",
    )
    add("--start-delay", type=_number_parser(0, 86400, "a number of seconds"), default=0.0, metavar="S")
    add("--fail-fraction", type=_number_parser(0, 1, "a fraction between 0 and 1"), default=0.0, metavar="X")
    add("--clock-factor", type=_number_parser(0.01, 1000, "a factor between 0.01 and 1000"), default=1.0, metavar="F")
    add(
        "--defect",
        action="append",
        choices=DEFECTS,
        default=[],
        help="a defect of real workers to simulate; repeatable",
    )
    add(
        "--repair",
        action="append",
        choices=(*OF_HOLLOW_WORKERS, ORPHANS.id),
        default=[],
        help="a limit of real workers to lift; repeatable",
    )
    add(
        "--managers",
        type=_parse_manager_map,
        default={},
        metavar="RAFT=API,…",
        help="where to look for the leader: to register, and with --repair failover also afterwards",
    )
    add("--client-cert-file", metavar="PATH", help="PEM file of the certificate to present to the managers")
    add("--client-key-file", metavar="PATH", help="PEM file of that certificate's key")
    add("--load-only", action="store_true", help="hand back the replicas of services that no load test created")
    add("--stats-file", metavar="PATH", help="JSON file for the workers' status, written once a second")


def add_fleet_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `hollow-workers start` to ``parser``."""
    _add_common_flags(parser)
    add = parser.add_argument
    group = parser.add_mutually_exclusive_group(required=True)
    group.add_argument("--count", type=_parse_count, metavar="N", help="how many workers")
    group.add_argument("--node-id", metavar="ID", help="node id, for a single worker")
    add("--address", default="localhost", help="the address that the workers register with")
    add("--first", type=_parse_count, default=1, metavar="N", help="number of the first worker")
    add("--prefix", default="worker-", help="prefix of the workers' ids")
    add("--ca-file", metavar="PATH", help="PEM file of the cluster's CA; without it the first certificate is trusted")
    add("--server-name", default="localhost", help="name that the manager's certificate must carry")
    add("--until-eof", action="store_true", help="stop when the pipe on standard input is closed")
    add("--plaintext", action="store_true", help="no TLS")
    add("--tls", action="store_true", help="refuse a manager without TLS")
    add("--seed", type=int, default=0, help="random seed for --fail-fraction")
    add("--cpu", type=_parse_count, default=4, metavar="CORES")
    add("--memory", type=_parse_count, default=8, metavar="GB")


def add_worker_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `worker start` to ``parser``: Warren's own flags plus the simulator's."""
    _add_common_flags(parser)
    add = parser.add_argument
    add("--node-id", default="worker-1", help="unique node id")
    add("--data-dir", default="./warren-worker-data", help="data directory")
    add("--cpu", type=_parse_count, default=4, metavar="CORES")
    add("--memory", type=_parse_count, default=8, metavar="GB")
    tokens.add_flags(parser, "join token (TLS managers, first start only)")
    add("--enable-pprof", action="store_true", help="ignored; a hollow worker has no profiles")
    add("--run-containers", action="store_true", help="run its containers for real, through ctr")


def _behaviour(arguments: argparse.Namespace) -> Behaviour:
    return Behaviour(
        start_delay=arguments.start_delay,
        fail_fraction=arguments.fail_fraction,
        heartbeats=arguments.heartbeats,
        defects=frozenset(arguments.defect),
        repairs=frozenset(arguments.repair),
        load_only=arguments.load_only,
    )


def _print_line(text: str) -> None:
    print(text, flush=True)


def start_fleet(arguments: argparse.Namespace) -> int:
    """Run `hollow-workers start` in the foreground. Return 0 after a clean shutdown, or print an error and return 1."""
    if arguments.plaintext and arguments.ca_file:
        print("Error: --plaintext and --ca-file exclude each other: drop one of them", file=sys.stderr)
        return 1
    mode = "plaintext" if arguments.plaintext else "tls" if arguments.tls or arguments.ca_file else "auto"
    numbers = range(arguments.first, arguments.first + (arguments.count or 0))
    node_ids = (arguments.node_id,) if arguments.node_id else tuple(f"{arguments.prefix}{number}" for number in numbers)
    options = FleetOptions(
        node_ids=node_ids,
        address=arguments.address,
        manager=arguments.manager,
        managers=arguments.managers,
        security=Security(
            mode=mode,
            ca_file=arguments.ca_file,
            server_name=arguments.server_name,
            client_cert_file=arguments.client_cert_file,
            client_key_file=arguments.client_key_file,
        ),
        dialect=arguments.dialect,
        behaviour=_behaviour(arguments),
        clock_factor=arguments.clock_factor,
        cpu_cores=arguments.cpu,
        memory_bytes=arguments.memory << 30,
        stats_file=arguments.stats_file,
        seed=arguments.seed,
        until_eof=arguments.until_eof,
    )
    _print_line(f"Starting {len(node_ids)} hollow workers (simulator: they run no containers)...")
    try:
        run_fleet(options, _print_line)
    except (WarrenError, OSError) as error:
        print(f"Error: failed to start the hollow workers: {error}", file=sys.stderr)
        return 1
    _print_line("✓ Shutdown complete")
    return 0


def certificate_folder(node_id: str) -> Path:
    """Return the directory in which Warren stores a worker's certificate."""
    return Path(os.environ.get("HOME", ".")) / ".warren" / "certs" / f"worker-{node_id}"


async def _request_certificate(
    address: str, resolved: Resolved, node_id: str, token: str
) -> wire.RequestCertificateResponse:
    async with Client(address, resolved, Dialect.CONTAINERS) as client:
        request = message("RequestCertificateRequest")(node_id=node_id, token=token)
        return await client.call("RequestCertificate", request)


def _worker_security(arguments: argparse.Namespace) -> Security:
    """Return the worker's TLS settings. If a certificate is needed and none is saved, request one from the manager."""
    if arguments.client_cert_file or arguments.client_key_file:
        return Security(client_cert_file=arguments.client_cert_file, client_key_file=arguments.client_key_file)
    # Like a real worker's first connection, this connection does not verify the server's certificate.
    resolved = resolve(arguments.manager, Security())
    if not resolved.tls:
        return Security(mode="plaintext")
    folder = certificate_folder(arguments.node_id)
    names = ("node.crt", "node.key", "ca.crt")
    certificate, key, authority = (folder / name for name in names)
    if all((folder / name).exists() for name in names):
        _print_line(f"✓ Using existing certificate from {folder}")
    else:
        _print_line("Worker certificate not found, requesting from manager...")
        reply = asyncio.run(
            _request_certificate(arguments.manager, resolved, arguments.node_id, tokens.read_token(arguments))
        )
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        for path, content, mode in (
            (certificate, reply.certificate, 0o600),
            (key, reply.private_key, 0o600),
            (authority, reply.ca_cert, 0o644),
        ):
            path.write_bytes(content)
            path.chmod(mode)
        _print_line(f"✓ Certificate obtained and saved to {folder}")
    return Security(mode="tls", ca_file=str(authority), client_cert_file=str(certificate), client_key_file=str(key))


def start_worker(arguments: argparse.Namespace) -> int:
    """Run `worker start`: one worker in the foreground, with the output and exit codes of a real worker.

    The worker is hollow (runs no containers) unless `--run-containers` is given.
    """
    description = "it runs containers" if arguments.run_containers else "it runs no containers"
    _print_line(f"Starting Warren worker (simulator: {description})...")
    _print_line(f"  Node ID: {arguments.node_id}")
    _print_line(f"  Manager: {arguments.manager}")
    _print_line(f"  Data Directory: {arguments.data_dir}")
    _print_line(f"  Resources: {arguments.cpu} cores, {arguments.memory} GB memory")
    _print_line("")
    ready_text = (
        f"Worker registered with manager\n  Node ID: {arguments.node_id}\n  Overlay IP: 10.0.0.1\n\n"
        "Worker is running. Press Ctrl+C to stop."
    )
    try:
        Path(arguments.data_dir).mkdir(parents=True, exist_ok=True)
        workers = []
        if arguments.run_containers:
            containerd = Containerd(arguments.containerd_socket or SOCKET)
            asyncio.run(containerd.dial())
            factor = arguments.clock_factor
            workers.append(ContainerWorker(arguments.node_id, _behaviour(arguments), containerd, _print_line, factor))
        options = FleetOptions(
            node_ids=(arguments.node_id,),
            manager=arguments.manager,
            managers=arguments.managers,
            security=_worker_security(arguments),
            dialect=arguments.dialect,
            behaviour=_behaviour(arguments),
            clock_factor=arguments.clock_factor,
            cpu_cores=arguments.cpu,
            memory_bytes=arguments.memory << 30,
            stats_file=arguments.stats_file,
            ready_text=ready_text,
        )
        run_fleet(options, _print_line, workers)
    except WarrenError as error:
        code = "Unknown" if error.code == "UNKNOWN" else error.code
        step = "request certificate" if error.method == "RequestCertificate" else "register with manager"
        print(
            f"Error: failed to start worker: failed to {step}: rpc error: code = {code} desc = {error.details}",
            file=sys.stderr,
        )
        return 1
    except (OSError, ValueError, CtrError) as error:
        print(f"Error: failed to start worker: {error}", file=sys.stderr)
        return 1
    _print_line("\nShutting down...")
    _print_line("✓ Shutdown complete")
    return 0


def main(argv: list[str] | None = None) -> int:
    """Run the worker commands without the rest of the simulator's CLI, as `python -m warren_simulator.hollow_cli`."""
    parser = argparse.ArgumentParser(prog="warren-simulator", allow_abbrev=False)
    commands = parser.add_subparsers(required=True, metavar="COMMAND")
    for name, add_flags, run in (
        ("worker", add_worker_flags, start_worker),
        ("hollow-workers", add_fleet_flags, start_fleet),
    ):
        start = commands.add_parser(name, allow_abbrev=False).add_subparsers(required=True, metavar="start")
        command = start.add_parser("start", allow_abbrev=False)
        add_flags(command)
        command.set_defaults(run=run)
        command.add_argument("--containerd-socket", default="", help="where containerd listens")
    arguments = parser.parse_args(argv)
    return t.cast(int, arguments.run(arguments))


if __name__ == "__main__":
    sys.exit(main())
