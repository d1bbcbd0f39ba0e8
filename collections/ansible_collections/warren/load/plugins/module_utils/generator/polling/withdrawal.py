# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""End a phase when the hollow workers withdraw in favour of a foreign service."""

from __future__ import annotations

import asyncio
import contextlib
import typing as t

from ...api import call_times, hollow_nodes
from ...api.errors import WarrenError
from ...api.schema import message
from ...records.audit import BedFailure
from ...text import untrusted
from ...text.units import truncate_list
from .observing import Observer, in_background

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator

    from ...api.cluster import Cluster
    from ...records.messages import NodeRecord
    from ..engine.reporter import Reporter

POLL_INTERVAL = 1.0
KIND = "foreign"  # the kind of test bed failure that is recorded
REMEDY = "Run again when that service will not be scaled or rescheduled, or leave out the hollow workers."


def failure_text(services: list[str]) -> str:
    names = untrusted.sanitise_line(truncate_list(services))
    return f"a replica of {names}, which no load test created, landed on a hollow worker and was handed back"


@contextlib.asynccontextmanager
async def watching(cluster: Cluster, reporter: Reporter, *, adds_nodes: bool = False) -> AsyncIterator[None]:
    """Stop the phase, and record why in its audit, if the hollow workers withdraw during the block.

    A cluster without such workers is asked only once, unless the phase ``adds_nodes``.
    """

    async def watch() -> None:
        role = hollow_nodes.WITHDRAWN if adds_nodes else ""
        while True:
            with contextlib.suppress(WarrenError):
                nodes = await _list_nodes(cluster, role)
                if failure := _record_withdrawal(nodes, reporter):
                    reporter.stop(failure)
                    return
                if not role and not any(hollow_nodes.HOLLOW_LABEL in node.labels for node in nodes):
                    return
                role = hollow_nodes.WITHDRAWN
            await asyncio.sleep(POLL_INTERVAL)

    async with in_background(watch()):
        yield


async def note(cluster: Cluster, reporter: Reporter) -> None:
    """Record in the phase's audit if the hollow workers have withdrawn."""
    with contextlib.suppress(WarrenError):
        _record_withdrawal(await Observer(cluster).nodes(), reporter)


async def _list_nodes(cluster: Cluster, role: str) -> list[NodeRecord]:
    with call_times.unmeasured():
        return list((await cluster.read("ListNodes", message("ListNodesRequest")(role_filter=role))).nodes)


def _record_withdrawal(nodes: list[NodeRecord], reporter: Reporter) -> str:
    """If the hollow workers have withdrawn, record a test bed failure and return its text. Otherwise, return ""."""
    if not (services := hollow_nodes.displaced_services(nodes)):
        return ""
    reporter.audit.test_bed = BedFailure(kind=KIND, failure=failure_text(services), remedy=REMEDY)
    return failure_text(services)
