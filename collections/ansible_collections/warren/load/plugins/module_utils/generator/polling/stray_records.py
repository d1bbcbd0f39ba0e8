# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the containers that Warren placed on a node that never existed. No worker will ever start them."""

from __future__ import annotations

import time
import typing as t

from ...api import call_times
from ...api.errors import WarrenError
from ...records.digest import digest_of
from ...records.events import Event, NodesChanged, WrongReply
from ...text.units import pluralize, truncate_list
from .observing import Observer

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord
    from ..engine.reporter import Reporter

NEVER_LISTED = "which ListNodes has never listed"


def listed_nodes(events: Iterable[Event]) -> set[str]:
    """Return the nodes that the run has seen at any time since before its first create."""
    return {node for event in events if isinstance(event, NodesChanged) for node in event.to}


class StrayRecords:
    """Checks the nodes of pending containers. After a wrong reply, ``reason`` says why a wait is hopeless."""

    def __init__(self, cluster: Cluster, reporter: Reporter) -> None:
        self._reporter = reporter
        self._leader = Observer(cluster, leader_only=True, time_left=reporter.time_left)  # a follower may lag
        self._listed: set[str] = set()
        self.ids: set[str] = set()
        self.reason: str | None = None

    async def check(self, records: Iterable[ContainerRecord]) -> None:
        """Add a poll. List the nodes again if a container is on an unknown one, which may just have joined."""
        pending = [record for record in records if record.actual_state == "pending" and record.node_id]
        if self._unlisted(pending):
            self._listed |= listed_nodes(digest_of(self._reporter.journal).events)
        if self.reason or not self._unlisted(pending):
            return
        try:
            self._listed.update(node.id for node in await self._leader.nodes())
        except WarrenError:
            return  # the next poll tries again
        if strays := self._unlisted(pending):
            self._report(strays)

    def _unlisted(self, records: list[ContainerRecord]) -> list[ContainerRecord]:
        return [record for record in records if record.node_id not in self._listed]

    def _report(self, strays: list[ContainerRecord]) -> None:
        self.ids = {record.id for record in strays}
        nodes = truncate_list(sorted({repr(record.node_id) for record in strays}), 3)
        self.reason = f"Warren placed {pluralize(len(strays), 'container')} on {nodes}, {NEVER_LISTED}"
        example, method = strays[0], "ListContainers"
        name, node = example.service_name, repr(example.node_id)
        defect = f"{method} returned container {example.id} of {name} on the node {node}, {NEVER_LISTED}"
        call_times.current().add_wrong(method, defect)
        wrong = [("node_id", node, "that of a listed node")]
        self._reporter.event(
            WrongReply(at=time.time(), name=name, method=method, differences=wrong, container=example.id, found=True)
        )
