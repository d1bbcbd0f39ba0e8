# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Call each read RPC a few times, so that a broken one is noticed in every run. PRIVATE to the collection.

A reply is compared with what the list calls have just returned. Failed calls are counted by api/call_times.py.
"""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound, WarrenError, is_transient
from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS, message

from .observing import is_running
from .reply_checks import MAX_EXAMPLES, ReplySummary

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from ansible_collections.warren.load.plugins.module_utils.api.client import Client
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .messages import ContainerRecord, ServiceRecord

ROUNDS = 3
TIMEOUT = 5.0  # seconds for one call
ATTEMPTS = 2  # an RPC is not called again after this many timeouts or lost connections in a row
MOST_SILENT = 3  # stop after this many such RPCs in a row, because the manager is then overloaded
ABSENT = "wl-no-such-name"
_LISTS = ("GetClusterInfo", "ListNodes", "ListSecrets", "ListVolumes", "ListIngresses", "ListTLSCertificates")
_BY_NAME = ("GetSecretByName", "GetVolumeByName", "GetIngress", "GetTLSCertificate")


class _Read(t.NamedTuple):
    """A call to make. ``defect`` describes what is wrong with a reply, or returns "". None stands for "not found"."""

    method: str
    fields: dict[str, str]
    defect: Callable[[t.Any], str]


async def check(
    leader: Client, reporter: Reporter, services: Sequence[ServiceRecord], containers: Sequence[ContainerRecord]
) -> ReplySummary:
    """Read some of the run's ``services`` and ``containers`` back, and return how many replies were wrong."""
    running = [one for one in containers if is_running(one)]
    reads = [read for turn in range(ROUNDS) for read in _reads(_pick(services, turn), _pick(running, turn))]
    answered, in_a_row, defects = 0, 0, []
    silent: set[str] = set()
    for read in (one for one in reads if leader.dialect.supports(one.method) and one.method not in silent):
        if reporter.stopped() or in_a_row == MOST_SILENT:
            break
        try:
            reply = await _call(leader, read)
        except WarrenError as error:
            if is_transient(error):
                silent.add(read.method)
                in_a_row += 1
            continue
        answered, in_a_row = answered + 1, 0
        if defect := read.defect(reply):
            defects.append(f"{read.method} {defect}")
    return {
        "answered": answered,
        "checked": answered,
        "wrong": len(defects) if answered else None,
        "lag_allowed": 0.0,
        "examples": list(dict.fromkeys(defects))[:MAX_EXAMPLES],
    }


async def _call(leader: Client, read: _Read, attempts: int = ATTEMPTS) -> object:
    """Return the reply, or None for "not found"."""
    try:
        return await leader.call(read.method, message(METHODS[read.method].request)(**read.fields), TIMEOUT)
    except NotFound:
        return None
    except WarrenError as error:
        if attempts == 1 or not is_transient(error):
            raise
    return await _call(leader, read, attempts - 1)


_Item = t.TypeVar("_Item")


def _pick(items: Sequence[_Item], turn: int) -> _Item | None:
    """Return the first, the middle or the last item."""
    return items[turn * (len(items) - 1) // (ROUNDS - 1)] if items else None


def _reads(service: ServiceRecord | None, container: ContainerRecord | None) -> Iterator[_Read]:
    for method in _LISTS:
        yield _Read(method, {}, lambda reply: "" if reply is not None else "returned 'not found'")
    for method in _BY_NAME:
        yield _Read(method, {"name": ABSENT}, lambda reply: "" if reply is None else "found a name that does not exist")
    if service is not None:
        for key in ("id", "name"):
            # Duplicates of a service share its name, so compare the id only if the request has it.
            same = _same("service", service, (key, "name", "image", "replicas"))
            yield _Read("GetService", {key: getattr(service, key)}, same)
    if container is not None:
        same = _same("container", container, ("id", "service_id", "node_id", "image"))
        yield _Read("GetContainer", {"id": container.id}, same)
        yield _Read("GetNode", {"id": container.node_id}, _is_node(container.node_id))
        for key in ("service_id", "node_id"):
            yield _Read("ListContainers", {key: getattr(container, key)}, _filtered(key, container))


def _same(noun: str, listed: ServiceRecord | ContainerRecord, fields: Sequence[str]) -> Callable[[t.Any], str]:
    def defect(reply: t.Any) -> str:
        if reply is None:
            return f"did not find {noun} {listed.id}, which is listed"
        for field in fields:
            got, expected = getattr(getattr(reply, noun), field), getattr(listed, field)
            if got != expected:
                return f"returned {noun} {listed.id} with {field} {got!r}, but the list has {expected!r}"
        return ""

    return defect


def _is_node(node_id: str) -> Callable[[t.Any], str]:
    def defect(reply: t.Any) -> str:
        got = "no node" if reply is None else reply.node.id
        return "" if got == node_id else f"returned {got or 'no node'} when asked for {node_id}"

    return defect


def _filtered(key: str, listed: ContainerRecord) -> Callable[[t.Any], str]:
    def defect(reply: t.Any) -> str:
        records, wanted = () if reply is None else reply.containers, getattr(listed, key)
        if any(getattr(one, key) != wanted for one in records):
            return f"ignored its filter {key}={wanted}"
        return "" if any(one.id == listed.id for one in records) else f"with {key}={wanted} lacks {listed.id}"

    return defect
