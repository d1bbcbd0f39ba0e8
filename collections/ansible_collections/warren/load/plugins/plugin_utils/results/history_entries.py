# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of ``histories`` in results.json: what happened to one example of a missed objective."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ...module_utils.records.figures import Real, Text, Whole
from ...module_utils.records.record import ABSENT, Record
from ...module_utils.records.shapes import Doc


class _Entry(Record):
    at: t.Annotated[Real, Doc("Seconds since the first create.")]
    earlier: t.Annotated[bool, Doc("Whether it happened before the trouble began.")] = ABSENT
    gap: t.Annotated[Whole, Doc("How many omitted events came just before it.")] = ABSENT


class ContainersEntry(_Entry):
    """An event that concerns ``count`` containers, of which ``ids`` names a few."""

    ids: Sequence[str]
    count: int


class WriteEntry(_Entry):
    """The run changed the service."""

    kind: t.Literal["write"]
    rpc: t.Annotated[Text, Doc("Null for a change by one of the user's tasks.")]
    fields: Mapping[str, object]
    outcome: str
    error: str


class RecordEntry(ContainersEntry):
    """Warren created or changed container records. It has no state if Warren no longer lists them."""

    kind: t.Literal["record"]
    node: str
    new: bool
    desired: Text = ABSENT
    actual: Text = ABSENT
    image: Text = ABSENT
    error: Text = ABSENT


class ReplyEntry(_Entry):
    """Warren returned something else than was written."""

    kind: t.Literal["reply"]
    method: str
    differences: t.Annotated[Sequence[Sequence[str]], Doc("Each has the field, the returned and the written value.")]
    container: Text = ABSENT
    found: bool | None = ABSENT


class NodeEntry(_Entry):
    """The status of nodes changed, or they were silent."""

    kind: t.Literal["node"]
    nodes: Sequence[str]
    status: t.Annotated[Text, Doc("Empty if Warren no longer lists them.")]
    silent: t.Annotated[Real, Doc("For how many seconds they had the same last heartbeat.")] = ABSENT


class FaultEntry(_Entry):
    """A fault began or ended."""

    kind: t.Literal["fault"]
    fault: str
    node: Text
    edge: t.Literal["start", "end"]


class RuntimeEntry(ContainersEntry):
    """containerd or a hollow worker saw containers start or end."""

    kind: t.Literal["runtime"]
    source: str
    event: t.Literal["start", "stop", "exit", "oom"]
    code: Whole


class RecordGroup(Record):
    """The records on one node that should run, and have the same actual state."""

    node: str
    status: Text
    actual: str
    count: int


class CountEntry(_Entry):
    """How many containers the service needs, and what Warren lists."""

    kind: t.Literal["count"]
    wanted: int
    records: Sequence[RecordGroup]
    ready: int
    nodes: int


class KillEntry(ContainersEntry):
    """The run ended containers."""

    kind: t.Literal["kill"]


class MoveEntry(ContainersEntry):
    """Warren moved a container."""

    kind: t.Literal["move"]
    node: str


class AuditEntry(_Entry):
    """Whether the service existed after a fault."""

    kind: t.Literal["audit"]
    found: bool


HistoryEntry = (
    WriteEntry
    | RecordEntry
    | ReplyEntry
    | NodeEntry
    | FaultEntry
    | RuntimeEntry
    | CountEntry
    | KillEntry
    | MoveEntry
    | AuditEntry
)


class LoggedError(Record):
    """An error of a node, or of the hollow workers if ``worker`` is null."""

    worker: Text
    text: str
    count: Whole


class ExampleHistory(t.TypedDict):
    """What happened to one example of a missed objective."""

    subject: t.Annotated[str, Doc("The name of the service or node.")]
    kind: t.Literal["service", "canary", "node"]
    entries: t.Annotated[
        list[HistoryEntry],
        Doc("The events in order, each with its kind and its time in seconds since the first create."),
    ]
    omitted: t.Annotated[int, Doc("How many events after the first are left out.")]
    said: t.Annotated[list[LoggedError], Doc("The errors of the workers.")]
