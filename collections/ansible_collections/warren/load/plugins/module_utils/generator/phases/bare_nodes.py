# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Register nodes without resources, and use the records that the manager stores for them. This can crash a manager."""

from __future__ import annotations

import dataclasses
import typing as t

from ...api import call_times
from ...api.errors import DeadlineExceeded, NotLeader, Unreachable, WarrenError
from ...api.schema import message
from ...api.timers import METRICS_TICK
from ...records.measurements.provoked import BareNodesResult
from ...records.run_names import node_prefix
from ..polling.observing import check_run_id

if t.TYPE_CHECKING:
    from google.protobuf.message import Message

    from ...api.client import Client
    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

PHASE = "bare_nodes"
ROLES = ("worker", "manager", "hybrid")
WATCH_SECONDS = METRICS_TICK + 1  # each periodic job of the manager reads a stored record in this time
DEADLINE = 120.0
NOT_OUR_CLUSTER = (
    "a node without resources can crash a manager, so it is sent only to a cluster that this run started and removes: "
    "leave out warren_load_endpoint and warren_load_keep, and give warren_load_cluster a name that is not running"
)


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_bare_nodes`` module."""

    run_id: str
    own_cluster: bool = False

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        if not self.own_cluster:
            raise ValueError(NOT_OUR_CLUSTER)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> BareNodesResult:
    """Send the registrations, and return the measurements. A manager that stops answering is one of the results."""
    manager, client = await cluster.leader()
    result = BareNodesResult(manager=manager, sent=0, accepted=0, finished=False)
    try:
        with call_times.recording():  # refusals are expected, so they are not counted
            await _provoke(client, node_prefix(options.run_id), result, reporter)
    except (Unreachable, DeadlineExceeded) as error:
        result.unanswered = error.method
    return result


async def _provoke(client: Client, prefix: str, result: BareNodesResult, reporter: Reporter) -> None:
    resources = message("NodeResources")(cpu_cores=1, memory_bytes=1 << 30, disk_bytes=1 << 30)
    heartbeat, stored = message("HeartbeatRequest"), []
    for index, role in enumerate(ROLES):
        reporter.progress(index, len(ROLES), "roles", f"registering a {role} without resources")
        old_id, new_id = f"{prefix}{2 * index}", f"{prefix}{2 * index + 1}"
        # If the manager refuses a complete node too, its refusal of a bare one proves nothing.
        if not await _accepts(client, "RegisterNode", _registration(old_id, role, resources)):
            continue
        stored.append(old_id)
        for node_id in (new_id, old_id):
            result.sent, result.role = (result.sent or 0) + 1, role
            if await _accepts(client, "RegisterNode", _registration(node_id, role, None)):
                result.accepted = (result.accepted or 0) + 1
                stored.append(node_id)
            # A refused node may have been stored all the same.
            await client.call("ListNodes")
            await _accepts(client, "GetNode", message("GetNodeRequest")(id=node_id))
            await _accepts(client, "Heartbeat", heartbeat(node_id=node_id))
    if result.accepted:
        await reporter.pause(WATCH_SECONDS)
    for node_id in dict.fromkeys(stored):
        await _accepts(client, "Heartbeat", heartbeat(node_id=node_id, available_resources=resources))
        await client.call("RemoveNode", message("RemoveNodeRequest")(id=node_id))
    result.finished = not reporter.stopped()


def _registration(node_id: str, role: str, resources: Message | None) -> Message:
    return message("RegisterNodeRequest")(id=node_id, role=role, address="localhost", resources=resources)


async def _accepts(client: Client, method: str, request: Message) -> bool:
    """Return whether the manager accepts a call. Raises WarrenError if it does not answer, or does not lead."""
    try:
        await client.call(method, request)
    except (Unreachable, DeadlineExceeded, NotLeader):
        raise
    except WarrenError:
        return False
    return True
