# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Obtain the credentials for a cluster that we started: a client certificate, and join tokens for its nodes."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import ssl
import typing as t
from pathlib import Path

from ...api.channel import HandshakeRefused, refuses_client
from ...api.client import Client
from ...api.errors import NoLeader, Rejected, SecurityError, UnlistedLeader, WarrenError, is_transient
from ...api.schema import message
from ...files import is_issued_certificate
from ...node.state import state_folder
from ...node.system import process_table
from ..polling.retries import Query, Retries

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Sequence

    from ...api.cluster import Cluster

    OpenCluster = Callable[[], Awaitable[Cluster]]

T = t.TypeVar("T")
TIMEOUT = 60.0  # seconds; the manager generates an RSA key for each certificate
NODE_ID = "cli"  # what Warren's CLI calls itself
_NOBODY = "warren-load-access-check"
# A build may protect only some calls. These stand for readers, writers, workers and operators, and change no record.
_PROBES: dict[str, dict[str, str]] = {
    "ListNodes": {},
    "UpdateService": {"id": _NOBODY},
    "Heartbeat": {"node_id": _NOBODY},
    "GenerateJoinToken": {"role": "worker"},
}


async def admit(
    open_cluster: OpenCluster, certificate_file: str | None, printed_tokens: Sequence[str], pem: str = ""
) -> bool:
    """Wait until the cluster has a leader and accepts us. Return whether that took a new client certificate.

    ``open_cluster`` presents ``certificate_file``, which is never written if it is the user's. ``printed_tokens`` is
    all that looks like a token in a manager's log. ``pem`` is a certificate and key to use if none can be requested.
    Raises WarrenError, and HandshakeRefused if only ``pem`` can help.
    """
    path = certificate_file if is_issued_certificate(certificate_file) else None
    if path and pem:
        _store(path, pem.encode())

    async def enter(cluster: Cluster) -> bool:
        name = next(iter(cluster.clients))
        requested = bool(
            path and cluster.resolved[name].tls and await _request_if_demanded(cluster, name, path, printed_tokens)
        )
        async with await open_cluster() as admitted:
            await admitted.info()  # leader() would wait in spite of a refusal
            await admitted.leader()
        return requested

    try:
        return await _with_retries(open_cluster, enter) or bool(pem)
    except HandshakeRefused:
        if not path:
            raise
        state_folder.remove(path)  # it may be from an earlier cluster
        return await _with_retries(open_cluster, enter)


async def admit_own(open_cluster: OpenCluster, certificate_file: str, printed_tokens: Sequence[str], home: str) -> None:
    """Like admit(), for a manager on this host. If need be, it uses a certificate from the manager's ``home``."""
    try:
        await admit(open_cluster, certificate_file, printed_tokens)
    except HandshakeRefused:
        await admit(open_cluster, certificate_file, printed_tokens, _saved_certificate(home))


def _saved_certificate(home: str) -> str:
    """Return the PEM key and certificate that a manager saved for the CLI (its folder sorts first), or else its own."""
    keys = sorted(Path(home).glob(".warren/certs/*/node.key"))[:1]
    return "".join(process_table.read_text(str(path)) for key in keys for path in (key, key.with_suffix(".crt")))


async def join_token(open_cluster: OpenCluster, role: str, printed_tokens: Sequence[str]) -> dict[str, str]:
    """Return the leader's name and a new token for ``role``, or a printed one if the leader issues none."""

    async def ask(cluster: Cluster) -> dict[str, str]:
        name, leader = await cluster.leader()
        try:
            token = (await leader.call("GenerateJoinToken", message("GenerateJoinTokenRequest")(role=role))).token
        except WarrenError as error:
            if is_transient(error) or not (token := await _printed_token_for(role, leader, printed_tokens)):
                raise
        return {"token": token, "leader": name}

    return await _with_retries(open_cluster, ask)


async def _with_retries(open_cluster: OpenCluster, act: Callable[[Cluster], Awaitable[T]]) -> T:
    async def attempt() -> T:
        async with await open_cluster() as cluster:
            try:
                return await act(cluster)
            except UnlistedLeader as error:  # the running managers still name one that has died
                raise NoLeader(error.details) from error

    return await Retries(Query(TIMEOUT), patient=False)(attempt)


async def _request_if_demanded(cluster: Cluster, name: str, path: str, printed_tokens: Sequence[str]) -> bool:
    """Request certificates while the manager refuses us, and return whether one was stored at ``path``.

    A token's role may limit what its certificate can do, so the one that is refused least often is kept.
    """
    client, stored = cluster.clients[name], False
    refusals, failure = await _refusals(client), "its log shows no join token"
    for token in dict.fromkeys(printed_tokens):
        if not refusals:
            break
        try:
            issued = await _request_certificate(client, token)
        except WarrenError as error:
            if is_transient(error):
                raise
            failure = str(error)
            continue
        key_and_cert, failure = (issued.private_key, issued.certificate), "it refuses those that it issues"
        resolved = dataclasses.replace(cluster.resolved[name], client_pem=key_and_cert)
        async with Client(client.address, resolved, cluster.dialect, own_connection=True) as certified_client:
            remaining = await _refusals(certified_client)
        if len(remaining) < len(refusals):
            _store(path, b"\n".join(key_and_cert))
            refusals, stored = remaining, True
    if (refusal := refusals.get("ListNodes")) and refuses_client(refusal):
        raise SecurityError(f"{name} demands a client certificate ({refusal}), and none can be had: {failure}")
    return stored


async def _refusals(client: Client) -> dict[str, WarrenError]:
    """Return the error of each probing RPC that refuses this client, by method."""
    refusals = {}
    for method, fields in _PROBES.items():
        try:
            await client.call(method, message(f"{method}Request")(**fields))
        except WarrenError as error:
            if refuses_client(error) or isinstance(error, Rejected):  # these calls give no other reason to refuse
                refusals[method] = error
            elif method == "ListNodes" and is_transient(error):  # the others also fail on a follower
                raise
    return refusals


async def _request_certificate(client: Client, token: str) -> t.Any:
    request = message("RequestCertificateRequest")(node_id=NODE_ID, token=token)
    return await client.call("RequestCertificate", request, TIMEOUT)


async def _printed_token_for(role: str, client: Client, printed_tokens: Sequence[str]) -> str:
    """Return a valid token for ``role``, or "". A certificate issued for a token is named after its role."""
    for token in dict.fromkeys(printed_tokens):
        with contextlib.suppress(WarrenError, ValueError):
            certificate = ssl.PEM_cert_to_DER_cert((await _request_certificate(client, token)).certificate.decode())
            if f"{role}-{NODE_ID}".encode() in certificate:
                return token
    return ""


def _store(path: str, pem: bytes) -> None:
    try:
        state_folder.make(os.path.dirname(path))
        state_folder.write(path, pem)
    except OSError as error:
        raise SecurityError(state_folder.write_error_message("The client certificate", path, error)) from error
