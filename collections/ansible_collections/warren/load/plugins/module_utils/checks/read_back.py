# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read each create back as soon as it is acknowledged, to find a manager that answers before it commits."""

from __future__ import annotations

import asyncio
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import call_times, members
from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound, WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import new_canary_name
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.common import canaries

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ansible_collections.warren.load.plugins.module_utils.api.client import Client
    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .reply_checks import ReplySummary

# With its data in memory, such a manager loses the race only about once in ten times.
CREATES, CREATES_ON_RUNNING_CLUSTER = 200, 20
CONCURRENCY = 4  # commits that queue up make an early answer easier to see
SECONDS = 2.0  # no create is sent after this; where commits are slow, a few creates show the defect
LEADER_TIMEOUT = 10.0


class Summary(t.TypedDict):
    """How many creates were read back, and how many of those were not found. ``replies`` has those that are judged."""

    creates: int
    missed: int
    removed: bool  # whether all canaries are gone again
    replies: ReplySummary


async def check(cluster: Cluster, run_id: str, reporter: Reporter, count: int) -> Summary:
    """Create up to ``count`` canaries on the leader, read each back on the same connection, and delete them."""
    created: list[str] = []
    found: dict[str, bool] = {}
    errors: list[WarrenError] = []

    async def create_and_read(leader: Client, names: Iterator[str], end: float) -> None:
        for name in names:
            if time.monotonic() >= end or reporter.stopped():
                return
            try:
                service_id = (await leader.call("CreateService", canaries.create_request(name))).service.id
                created.append(service_id)
                found[name] = await _finds(leader, service_id)
            except WarrenError as error:
                errors.append(error)

    manager, led = "", False
    with call_times.recording():  # keeps these calls out of the run's counts
        try:
            manager, leader = await cluster.leader(LEADER_TIMEOUT)
            led_before = await _is_leader(cluster, leader)
            names, end = (new_canary_name(run_id) for _create in range(count)), time.monotonic() + SECONDS
            await asyncio.gather(*(create_and_read(leader, names, end) for _sender in range(CONCURRENCY)))
            led = led_before and await _is_leader(cluster, leader)
        except WarrenError as error:
            errors.append(error)
    missed = sum(not exists for exists in found.values())
    defect = (
        f"GetService did not find {missed} of {len(found)} services right after {manager} acknowledged their creates"
    )
    if errors and not found:
        reporter.problems.append(f"no create was read back ({errors[0]})")
    elif missed and not led:
        reporter.problems.append(f"{defect}; that is not judged, because a follower may have answered")
    wrong, checked = (missed, len(found)) if led else (0, len(found) - missed)
    return {
        "creates": len(found),
        "missed": missed,
        "removed": not manager or await canaries.remove(cluster, run_id, reporter, created),
        "replies": {
            "answered": len(found),
            "checked": checked,
            "wrong": wrong if checked else None,
            "lag_allowed": 0.0 if led else None,
            "examples": [defect] if wrong else [],
        },
    }


async def _finds(client: Client, service_id: str) -> bool:
    try:
        reply = await client.call("GetService", message("GetServiceRequest")(id=service_id))
    except NotFound:
        return False
    return bool(reply.service.id == service_id)


async def _is_leader(cluster: Cluster, client: Client) -> bool:
    """Return whether every call of ``client`` reaches the leader. A single address may be a load balancer's."""
    info, manager = await client.call("GetClusterInfo"), cluster.managers[client.name]
    servers = {server.id: server.address for server in info.servers}
    if len(servers) == 1:
        return True
    if len(cluster.managers) > 1:
        return bool(manager.raft_address == info.leader_addr)
    listed = members.Listed(manager.name, manager.api_address, None, cluster.resolved[manager.name].certificate)
    identified = members.match([listed], servers).get(manager.name) == info.leader_id
    return identified and members.on_one_host(manager.api_address, info.leader_addr)
