# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Register a few nodes with a different value in every field, read each back after every write, and remove it."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ...api.errors import NotFound, WarrenError
from ...api.schema import message
from ...records.events import WrongReply
from ...records.measurements.checks import NodeReadBack, Replies
from ...records.run_names import node_prefix, owning_run, run_id_of_claim
from ..workload import GLOBAL
from .fields import FieldDifference, Fields, describe, differences

if t.TYPE_CHECKING:
    from ...api.client import Client
    from ...records.messages import NodeRecord
    from ..engine.reporter import Reporter

NODES = 3
FIRST_NUMBER = 900_001  # in a node's id, above those of the hollow workers that a run adds


def fields(run_id: str, index: int) -> Fields:
    """Return every field of a registration. No two nodes share a value, apart from the role."""
    return {
        "id": f"{node_prefix(run_id)}{FIRST_NUMBER + index}",
        "role": "worker",
        "address": f"node-{index}.canary.invalid",
        "resources": {"cpu_cores": 3 + index, "memory_bytes": (5 << 30) + index, "disk_bytes": (70 << 30) + index},
        "labels": {"zone": f"zone-{index}", f"only-{index}": "yes"},
    }


class NodeCanaries:
    def __init__(self, leader: Client, run_id: str, reporter: Reporter) -> None:
        self._leader = leader
        self._run_id = run_id
        self._reporter = reporter
        self._lives = self._checked = 0
        self._wrong: list[tuple[str, WrongReply]] = []

    async def run(self) -> None:
        """Do nothing if the scheduler could place a container on a new node. Raises WarrenError."""
        for service in (await self._leader.call("ListServices")).services:
            if service.mode == GLOBAL or self._run_id not in (owning_run(service.name), run_id_of_claim(service.name)):
                return
        for index in range(NODES):
            if not self._reporter.stopped():
                await self._live(fields(self._run_id, index))

    async def _live(self, written: Fields) -> None:
        node_id, remove = str(written["id"]), message("RemoveNodeRequest")(id=written["id"])
        try:
            reply = await self._leader.call("RegisterNode", message("RegisterNodeRequest")(**written))
            self._check("RegisterNode", "RegisterNode", node_id, reply.node, written)
            if await self._read("RegisterNode", node_id, written):
                await self._leader.call("Heartbeat", message("HeartbeatRequest")(node_id=node_id))
                await self._read("Heartbeat", node_id, written)
        except WarrenError:
            with contextlib.suppress(WarrenError):
                await self._leader.call("RemoveNode", remove)
            raise
        await self._leader.call("RemoveNode", remove)
        await self._read("RemoveNode", node_id, None)
        self._lives += 1

    async def _read(self, write: str, node_id: str, written: Fields | None) -> bool:
        """Check a node by its id and in the list. Return whether it was found."""
        try:
            record: NodeRecord | None = (await self._leader.call("GetNode", message("GetNodeRequest")(id=node_id))).node
        except NotFound:
            record = None
        self._check(write, "GetNode", node_id, record, written)
        listed = (await self._leader.call("ListNodes")).nodes
        self._check(write, "ListNodes", node_id, next((node for node in listed if node.id == node_id), None), written)
        return record is not None

    def _check(self, write: str, method: str, node_id: str, record: NodeRecord | None, written: Fields | None) -> None:
        self._checked += 1
        wrong = _differences(record, written) if record is not None and written else []
        if wrong:
            result = f"returned {describe(wrong)}"
        elif (record is None) != (written is None):
            result = "did not find it" if record is None else "still found it"
        else:
            return
        text = f"{write} of {node_id} {result}" if write == method else f"After {write} of {node_id}, {method} {result}"
        found = record is not None
        event = WrongReply(at=time.time(), name="", method=method, differences=wrong, container="", found=found)
        self._wrong.append((text, event))

    def summary(self) -> NodeReadBack:
        """Return the counts, and journal the first wrong reply. Later ones mostly repeat it."""
        for _text, event in self._wrong[:1]:
            self._reporter.event(event)
        replies = Replies(
            answered=self._checked,
            checked=self._checked,
            wrong=len(self._wrong) if self._checked else None,
            lag_allowed=0.0,
            examples=[text for text, _event in self._wrong[:2]],
        )
        return NodeReadBack(lives=self._lives, replies=replies)


def _differences(record: NodeRecord, written: Fields) -> list[FieldDifference]:
    """Compare a node with its registration. Warren may add labels of its own."""
    wrong = list(differences(record, written | {"labels": None}))
    for key, value in t.cast("dict[str, str]", written["labels"]).items():
        if (returned := record.labels.get(key)) != value:
            wrong.append(FieldDifference(f"labels.{key}", "unset" if returned is None else repr(returned), repr(value)))
    return wrong
