# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Call each read RPC often enough to notice a defect in one reply of ten.

Every field of a reply is compared with the same record in the unfiltered list. The record may have changed since it was
listed, so a difference counts only if a later list confirms it. Failed calls are counted by api/call_times.py.
"""

from __future__ import annotations

import asyncio
import contextlib
import copy
import itertools
import time
import typing as t

from ...api import call_times
from ...api.errors import NoLeader, NotFound, NotLeader, WarrenError, is_transient
from ...api.hollow_nodes import SCHEDULABLE_ROLES
from ...api.schema import METHODS, message
from ...records.events import WrongReply
from ...records.measurements.checks import Replies
from ...text.masking import without_known
from ..polling.confirmed_lists import is_revivable, must_stay
from ..polling.observing import is_running, nanoseconds
from .fields import SERVICE_NAMES, UNSET, FieldDifference, describe
from .reply_checks import MAX_EXAMPLES

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from google.protobuf.message import Message

    from ...api.client import Client
    from ...records.messages import ContainerRecord, NodeRecord, ServiceRecord
    from ..engine.reporter import Reporter

    Fields = dict[str, object]  # the fields of a record that are set, by name

ROUNDS = 3
# If the rounds find nothing, each read is repeated up to this many calls in total. That gives a 96 % chance of
# detecting a defect that affects 10 % of the replies.
CALLS = 30
ROUNDS_TIME_LIMIT = 10.0  # start no new round of checks after this many seconds, to limit the time on a slow manager
TIMEOUT = 5.0  # seconds for one call
LIVENESS_TIMEOUT = 1.0  # timeout in seconds for the call that tests whether the manager still responds
ATTEMPTS = 2  # stop retrying a read after this many consecutive timeouts or lost connections
MAX_UNANSWERED = 3  # stop after this many RPCs in a row get no answer, because the manager is then overloaded
ABSENT = "wl-no-such-name"
_LISTS = ("GetClusterInfo", "ListNodes", "ListSecrets", "ListVolumes", "ListIngresses", "ListTLSCertificates")
_BY_NAME = ("GetSecretByName", "GetVolumeByName", "GetIngress", "GetTLSCertificate")
# Maps each read RPC to the list RPC that supplies the expected records.
# Secrets and certificates are not read back: they are never the run's own, and their Get calls return key material.
_LIST_OF = {
    "GetService": "ListServices",
    "GetContainer": "ListContainers",
    "ListContainers": "ListContainers",
    "GetNode": "ListNodes",
    "GetVolumeByName": "ListVolumes",
    "GetIngress": "ListIngresses",
}
# Maps each read RPC to the RPC used as a liveness check if it gets no answer. The default is ListNodes.
_CONTROL_OF = {**_LIST_OF, "ListNodes": "GetClusterInfo", "GetClusterInfo": "GetClusterInfo"}
# These fields of a record can change and change back between two list calls.
_VOLATILE = frozenset({"desired_state", "actual_state", "runtime_container_id", "error", "status", "last_heartbeat"})


class _Read(t.NamedTuple):
    """One read call to check.

    ``listed`` is the record to look up, if any, and ``key`` is the field to look it up by.
    """

    method: str
    key: str = ""
    listed: Fields | None = None

    @property
    def request(self) -> Fields:
        return {self.key: ABSENT if self.listed is None else self.listed.get(self.key, "")} if self.key else {}


async def check(
    leader: Client,
    reporter: Reporter,
    services: Sequence[ServiceRecord],
    containers: Sequence[ContainerRecord],
    calls: int = CALLS,
) -> Replies:
    """Read some of the run's ``services`` and ``containers`` back, and return how many replies were wrong."""
    lists: dict[str, Sequence[object]] = {
        "ListServices": services,
        "ListContainers": [container for container in containers if is_running(container)] or containers,
    }
    answered, checked, failures_in_a_row, defects = 0, 0, 0, []
    unanswered_reads: set[tuple[str, str]] = set()
    end, reads_to_repeat = time.monotonic() + ROUNDS_TIME_LIMIT, dict[tuple[str, str], _Read]()
    for read in _reads(lists):
        if not leader.dialect.supports(read.method) or (read.method, read.key) in unanswered_reads:
            continue
        if reporter.stopped() or failures_in_a_row == MAX_UNANSWERED:
            reason = reporter.stopped() or f"the leader did not answer {MAX_UNANSWERED} of them in a row"
            reporter.problems.append(f"not all read RPCs were checked, because {reason}")
            break
        try:
            records = await _call_or_count_as_hung(leader, read)
            answered, failures_in_a_row = answered + 1, 0
            defect = await _describe_defect(leader, read, records)
        except WarrenError as error:
            if is_transient(error):
                unanswered_reads.add((read.method, read.key))
                failures_in_a_row += 1
            continue
        checked += 1
        if defect:
            defects.append(f"{read.method} {defect}")
            reporter.event(
                WrongReply(at=time.time(), name="", method=read.method, differences=[], container="", found=True)
            )
        reads_to_repeat[f"{read.method} {read.key}", str(read.listed is None)] = read
        if not read.key:
            lists[read.method] = records or ()
    if not (defects or unanswered_reads):
        call_lock = asyncio.Lock()  # concurrent calls would lengthen each other's recorded times
        for count, new_defects in await asyncio.gather(
            *(_repeat(leader, read, calls - ROUNDS, end, call_lock) for read in reads_to_repeat.values())
        ):
            answered, checked, defects = answered + count, checked + count, defects + new_defects
    return Replies(
        answered=answered,
        checked=checked,
        wrong=len(defects) if checked else None,
        lag_allowed=0.0,
        examples=list(dict.fromkeys(defects))[:MAX_EXAMPLES],
    )


async def _repeat(
    leader: Client, read: _Read, calls: int, end: float, call_lock: asyncio.Lock
) -> tuple[int, list[str]]:
    """Repeat a read until it fails, or until the monotonic time ``end``. Return ``(reply count, defects)``."""
    replies: list[Sequence[object]] = []
    defects: list[str] = []
    with contextlib.suppress(WarrenError):  # api/call_times.py counts it
        while len(replies) < calls and not defects:
            async with call_lock:
                if time.monotonic() >= end:
                    break
                records = await _call(leader, read)
                defects += filter(None, [await _describe_defect(leader, read, records)])
            replies.append(records or ())
    if read.method in ("ListNodes", "GetNode"):
        defects += _node_state_defects(t.cast("list[Sequence[NodeRecord]]", replies))
    if read.method.startswith("List"):
        ids = [{getattr(record, "id", "") for record in reply} for reply in replies]
        staying = [{getattr(record, "id", "") for record in reply if must_stay(record)} for reply in replies]
        gaps = (before & after - middle for before, middle, after in zip(staying, ids[1:], staying[2:], strict=False))
        defects += [f"lacks {min(gap)}, which it listed before and after" for gap in gaps if gap]
        for before, middle, after in zip(ids, ids[1:], replies[2:], strict=False):
            call_times.current().revived |= {
                getattr(record, "id", "") for record in after if is_revivable(record)
            } & before - middle
    return len(replies), [f"{read.method} {defect}" for defect in defects]


def _reads(lists: dict[str, Sequence[object]]) -> Iterator[_Read]:
    """Yield the read calls to check. Successive rounds look up the first, middle and last record of each list."""
    end = time.monotonic() + ROUNDS_TIME_LIMIT
    for round_index in range(ROUNDS):
        if round_index and time.monotonic() >= end:
            return
        yield from map(_Read, _LISTS)
        yield from (_Read(method, "name") for method in _BY_NAME)
        for method, keys in (
            ("GetNode", ("id",)),
            ("GetVolumeByName", ("name",)),
            ("GetIngress", ("id", "name")),
            ("GetService", ("id", "name")),
            ("GetContainer", ("id",)),
            ("ListContainers", ("service_id", "node_id")),
        ):
            if records := lists.get(_LIST_OF[method]):
                listed_record = _fields(records[round_index * (len(records) - 1) // (ROUNDS - 1)])
                yield from (_Read(method, key, listed_record) for key in keys if key in listed_record)


async def _call_or_count_as_hung(leader: Client, read: _Read) -> Sequence[object] | None:
    """Call a read RPC. Count it as hanging if it keeps getting no answer while the manager answers other calls."""
    try:
        return await _call(leader, read)
    except WarrenError as error:
        if not (is_transient(error) and await _is_responsive(leader, read)):
            raise
    try:
        return await _call(leader, read, 1)
    except WarrenError as error:
        if is_transient(error) and not isinstance(error, (NoLeader, NotLeader)) and await _is_responsive(leader, read):
            call_times.current().add_hung(read.method, {str(error): 1})
        raise


async def _is_responsive(leader: Client, read: _Read) -> bool:
    control_method = _CONTROL_OF.get(read.method, "ListNodes")
    try:
        await leader.call(control_method, message(METHODS[control_method].request)(), LIVENESS_TIMEOUT)
    except WarrenError:
        return False
    return True


async def _call(leader: Client, read: _Read, attempts: int = ATTEMPTS) -> Sequence[object] | None:
    """Return the records in the reply, or None for "not found"."""
    try:
        reply = await leader.call(read.method, message(METHODS[read.method].request)(**read.request), TIMEOUT)
    except NotFound:
        return None
    except WarrenError as error:
        if attempts == 1 or not is_transient(error):
            raise
        return await _call(leader, read, attempts - 1)
    payload = getattr(reply, reply.DESCRIPTOR.fields[0].name)
    return list(payload) if read.method.startswith("List") else [payload]


def _fields(record: object) -> Fields:
    stripped = copy.deepcopy(t.cast("Message", record))
    stripped.DiscardUnknownFields()  # nested messages would be compared with theirs
    return {field.name: value for field, value in stripped.ListFields()}


def _find(records: Sequence[object] | None, target: Fields) -> Fields:
    """Return the record with the same id as ``target``, or {}."""
    return next((_fields(record) for record in records or () if getattr(record, "id", None) == target.get("id")), {})


async def _describe_defect(leader: Client, read: _Read, records: Sequence[object] | None) -> str:
    """Describe what is wrong with a reply, or return ""."""
    if not read.key:
        return "returned 'not found'" if records is None else ""
    if (listed_record := read.listed) is None:
        return "" if records is None else "found a name that does not exist"
    requested = listed_record[read.key]
    if wrong_values := [value for record in records or () if (value := getattr(record, read.key)) != requested]:
        return f"returned {read.key} {wrong_values[0]!r} when asked for {requested!r}"
    returned = _find(records, listed_record)
    if returned == listed_record:
        return ""
    whole_list = _Read(_LIST_OF[read.method])
    current = await _call(leader, whole_list)
    if read.key == "name" and records and not returned:  # several records may have this name
        returned = _fields(records[0])
        listed_record = _find(current, returned) or listed_record
    before = _find(current, listed_record)
    if not before or returned == before:
        return ""
    if not returned:
        return f"with {read.key}={requested} did not return {listed_record.get('id')}, which {whole_list.method} has"
    if defect := _describe_difference(returned, listed_record, before, _VOLATILE):
        return defect
    # Fields such as the state change quickly. To check them, read the record again between two list calls.
    returned = _find(await _call(leader, read), listed_record)
    after = _find(await _call(leader, whole_list), listed_record)
    if not (returned and after):
        return ""
    return _describe_difference(returned, before, after, frozenset() if before == after else _VOLATILE)


def _describe_difference(returned: Fields, before: Fields, after: Fields, ignored: frozenset[str]) -> str:
    """Describe the fields in which the record ``returned`` differs from the listed record, or return "".

    Fields that changed between the list replies ``before`` and ``after`` are skipped. If the name differs, no other
    field is shown, because the service is somebody else's.
    """
    names = sorted({*returned, *before} - ignored)
    names = [name for name in names if returned.get(name) != before.get(name) == after.get(name)]
    wrong = []
    for name in [name for name in names if name in SERVICE_NAMES] or names:
        value, expected = returned.get(name), before.get(name)
        # Show only strings and numbers, because other fields, such as environment variables, may hold secrets.
        if isinstance(value or expected, (str, int)):
            texts = [without_known(repr(side)) if side else UNSET for side in (value, expected)]
        else:
            texts = ["changed", "as listed"] if value and expected else ["set", UNSET] if value else ["missing", "set"]
        wrong.append(FieldDifference(name, *texts))
    return f"returned {before.get('id')}, unlike the list, with {describe(wrong)}" if wrong else ""


def _node_state_defects(replies: Sequence[Sequence[NodeRecord]]) -> Iterator[str]:
    """Yield what is wrong with the nodes' states in consecutive replies.

    The checks need neither a clock nor Warren's timeout for nodes, which a changed Warren may have changed.
    """
    states = [
        {node.id: (node.status, nanoseconds(node.last_heartbeat)) for node in reply if node.role in SCHEDULABLE_ROLES}
        for reply in replies
    ]
    for before, after in itertools.pairwise(states):
        for node, (status, beat) in before.items():
            if status == "down" and after.get(node) == ("ready", beat):
                yield f"showed {node} as down, and then as ready without a new heartbeat"
    # Warren marks nodes down one by one, so only a state that lasts through all replies counts.
    stable_states = (
        {
            node: state
            for node, state in states[0].items()
            if all(node in snapshot and snapshot[node][0] == state[0] for snapshot in states)
        }
        if states[1:]
        else {}
    )
    latest_down = max(
        ((beat, node) for node, (status, beat) in stable_states.items() if status == "down"), default=None
    )
    earliest_ready = min(
        ((states[-1][node][1], node) for node, (status, _beat) in stable_states.items() if status == "ready"),
        default=None,
    )
    if latest_down and earliest_ready and latest_down[0] > earliest_ready[0] > 0:
        down_node, ready_node = latest_down[1], earliest_ready[1]
        yield (
            f"shows {down_node} as down, although its last heartbeat is later than that of {ready_node}, which is ready"
        )
