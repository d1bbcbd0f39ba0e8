# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The CLI commands that call a manager. Their output matches Warren's."""

from __future__ import annotations

import argparse
import asyncio
import sys
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.api.channel import Security, resolve
from ansible_collections.warren.load.plugins.module_utils.api.client import Client, detect_dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.schema import message

from . import certificates, tokens


class _CommandError(Exception):
    """A command failed. The message is printed after `Error:`, and the exit code is 1."""


async def _call(
    address: str, method: str, *, failed_to: str, security: Security | None = None, **fields: object
) -> t.Any:
    """Make one RPC to the manager at ``address``. A TLS manager requires the CLI's saved certificate."""
    path = certificates.folder("cli")
    has_certificate = certificates.has_all_files(path)
    if security is None:
        security = Security(ca_file=str(path / "ca.crt")) if has_certificate else Security()
    try:
        resolved = await asyncio.to_thread(resolve, address, security)
        if resolved.tls and not has_certificate and method != "RequestCertificate":
            raise _CommandError(
                f"failed to connect to manager: CLI certificate not found at {path}. Please run 'warren init --manager "
                f"{address} --token <token>' to request a certificate from the manager"
            )
        dialect = await detect_dialect(address, resolved)
        async with Client(address, resolved, dialect) as client:
            return await client.call(method, message(f"{method}Request")(**fields))
    except WarrenError as error:
        code = "Unknown" if error.code == "UNKNOWN" else error.code.title().replace("_", "")
        raise _CommandError(f"failed to {failed_to}: rpc error: code = {code} desc = {error.details}") from error


def _command(
    handler: t.Callable[[argparse.Namespace], t.Coroutine[object, None, None]],
) -> t.Callable[[argparse.Namespace], int]:
    def run(arguments: argparse.Namespace) -> int:
        try:
            asyncio.run(handler(arguments))
        except (_CommandError, ValueError, OSError) as error:
            print(f"Error: {error}", file=sys.stderr)
            return 1
        return 0

    return run


def _truncate(text: str, width: int) -> str:
    return text if len(text) <= width else text[: width - 3] + "..."


def add_manager_flag(parser: argparse.ArgumentParser) -> None:
    """Add the `--manager` flag, which the client commands share."""
    parser.add_argument("--manager", default="127.0.0.1:8080", help="API address of a manager")


def add_name(parser: argparse.ArgumentParser) -> None:
    """Add the NAME argument and `--manager` flag of commands that act on one service."""
    parser.add_argument("name", metavar="NAME")
    add_manager_flag(parser)


def add_create_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `service create`."""
    add_name(parser)
    parser.add_argument("--image", required=True, help="container image")
    parser.add_argument("--replicas", type=int, default=1, help="number of replicas")
    parser.add_argument("--env", action="append", default=[], metavar="K=V", help="environment, comma list")


def add_scale_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `service scale`."""
    add_name(parser)
    parser.add_argument("--replicas", type=int, required=True, help="number of replicas")


def add_token_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `cluster join-token`."""
    parser.add_argument("role", metavar="worker|manager")
    add_manager_flag(parser)
    parser.add_argument("--token-file", default="", metavar="PATH", help="write the token there and do not print it")


def add_cli_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `init`, the command that requests the CLI's certificate."""
    add_manager_flag(parser)
    tokens.add_flags(parser, "join token (required)")


def add_stub_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `cluster join`, which is only a stub."""
    parser.add_argument("--token", default="", help="join token")


@_command
async def cluster_info(arguments: argparse.Namespace) -> None:
    """Run `cluster info`: print the leader and the Raft servers."""
    info = await _call(arguments.manager, "GetClusterInfo", failed_to="get cluster info")
    print("Cluster Information:")
    print(f"  Leader ID: {info.leader_id}")
    print(f"  Leader Address: {info.leader_addr}")
    print(f"  Servers: {len(info.servers)}\n")
    print("Raft Servers:")
    for server in info.servers:
        print(f"  - ID: {server.id}\n    Address: {server.address}\n    Suffrage: {server.suffrage}\n")


@_command
async def join_token(arguments: argparse.Namespace) -> None:
    """Run `cluster join-token`: generate a join token, and print it or write it to a file."""
    role, manager = arguments.role, arguments.manager
    if role not in {"worker", "manager"}:
        raise _CommandError("role must be 'worker' or 'manager'")
    token = (await _call(manager, "GenerateJoinToken", failed_to="generate token", role=role)).token
    if arguments.token_file:
        tokens.write(Path(arguments.token_file), token)
        print(f"The join token for {role} is in {arguments.token_file}. It expires in 24 hours.")
        return
    print(f"Join token for {role}:\n\n    {token}\n\nThis token expires in 24 hours.\n")
    print(f"To join a {role} to the cluster, run:")
    if role == "manager":
        print(f"    warren manager join --token {token} --leader {manager}")
    else:
        print(f"    warren worker start --manager {manager} --token {token}")


@_command
async def cluster_join(arguments: argparse.Namespace) -> None:
    """Run `cluster join`, which is an unimplemented stub in Warren too."""
    if not arguments.token:
        raise _CommandError("--token is required")
    print("Joining cluster...\nImplementation coming in Milestone 1!")


@_command
async def init_cli(arguments: argparse.Namespace) -> None:
    """Run `init`: request a certificate for the CLI, unless one is already saved."""
    token = tokens.read_token(arguments)
    if not token:
        raise _CommandError("--token is required")
    print("Initializing CLI certificate... (Warren simulator)")
    print(f"  Manager: {arguments.manager}")
    path = certificates.folder("cli")
    if certificates.has_all_files(path):
        print(f"✓ Using existing certificate from {path}")
        print("\n✓ CLI initialized successfully\nYou can now use other Warren CLI commands")
        return
    print("CLI certificate not found, requesting from manager...")
    reply = await _call(
        arguments.manager,
        "RequestCertificate",
        failed_to="initialize CLI: failed to request certificate",
        security=Security(),  # like Warren, do not verify the server on this first connection
        node_id="cli",
        token=token,
    )
    certificates.write(path, certificates.Identity(reply.certificate, reply.private_key, reply.ca_cert))
    print(f"✓ Certificate obtained and saved to {path}")
    print("\n✓ CLI initialized successfully\nYou can now use other Warren CLI commands")


@_command
async def service_create(arguments: argparse.Namespace) -> None:
    """Run `service create` and print the new service."""
    pairs = (pair.partition("=") for text in arguments.env for pair in text.split(","))
    service = (
        await _call(
            arguments.manager,
            "CreateService",
            failed_to="create service",
            name=arguments.name,
            image=arguments.image,
            replicas=arguments.replicas,
            mode="replicated",
            env={key: value for key, equals, value in pairs if equals},
        )
    ).service
    print(f"✓ Service created: {service.name}")
    print(f"  ID: {service.id}\n  Image: {service.image}\n  Replicas: {service.replicas}")


@_command
async def service_list(arguments: argparse.Namespace) -> None:
    """Run `service list`: print a table of the services."""
    services = (await _call(arguments.manager, "ListServices", failed_to="list services")).services
    if not services:
        print("No services found")
        return
    print(f"{'NAME':<20} {'REPLICAS':<12} {'IMAGE':<30} ID")
    for service in services:
        name, image = _truncate(service.name, 20), _truncate(service.image, 30)
        print(f"{name:<20} {service.replicas:<12} {image:<30} {service.id[:12]}")


@_command
async def service_inspect(arguments: argparse.Namespace) -> None:
    """Run `service inspect`: print the details of one service."""
    service = (await _call(arguments.manager, "GetService", failed_to="get service", name=arguments.name)).service
    print(f"Service: {service.name}\n  ID: {service.id}\n  Image: {service.image}\n  Replicas: {service.replicas}")
    print(f"  Mode: {service.mode}")
    if service.env:
        print("  Environment:")
        for key, value in service.env.items():
            print(f"    {key}={value}")


@_command
async def service_delete(arguments: argparse.Namespace) -> None:
    """Run `service delete`. If several services share the name, delete the one with the highest id."""
    service = (await _call(arguments.manager, "GetService", failed_to="find service", name=arguments.name)).service
    await _call(arguments.manager, "DeleteService", failed_to="delete service", id=service.id)
    print(f"✓ Service deleted: {arguments.name}")


@_command
async def service_scale(arguments: argparse.Namespace) -> None:
    """Run `service scale`: set a service's replica count."""
    old = (await _call(arguments.manager, "GetService", failed_to="find service", name=arguments.name)).service
    update = {"id": old.id, "replicas": arguments.replicas}
    new = (await _call(arguments.manager, "UpdateService", failed_to="scale service", **update)).service
    print(f"✓ Service scaled: {arguments.name}\n  Replicas: {old.replicas} → {new.replicas}")


@_command
async def node_list(arguments: argparse.Namespace) -> None:
    """Run `node list`: print a table of the nodes."""
    nodes = (await _call(arguments.manager, "ListNodes", failed_to="list nodes")).nodes
    if not nodes:
        print("No nodes found")
        return
    print(f"{'ID':<15} {'ROLE':<10} {'STATUS':<15} {'CPU':<10}")
    for node in nodes:
        name = node.id if len(node.id) <= 12 else node.id[:12] + "..."
        print(f"{name:<15} {node.role:<10} {node.status:<15} {node.resources.cpu_cores:<10}")
