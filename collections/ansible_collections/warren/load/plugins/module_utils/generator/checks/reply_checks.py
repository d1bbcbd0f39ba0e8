# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the content of replies against the run's known state.

    checks = ReplyChecks(cluster, manager, reporter)
    recording = await open_loop(call, ...)  # calls of the lean client; the engine keeps their replies
    await checks.apply(recording)  # before any statistics: marks the calls with wrong replies
    result.replies = checks.summary()

Replies are checked in two ways. First, they must have only records that the ledger allows.
Second, an item that appears in an earlier and a later list reply must appear in every one in between, because ids are
never reused. A write that was in flight during a call may or may not show in its reply.
"""

from __future__ import annotations

import copy
import math
import typing as t
from collections import Counter

from ...api import call_times
from ...api.client import decode_reply
from ...api.errors import WRONG_REPLY, ErrorText, WarrenError
from ...api.schema import METHODS, message
from ...records.events import WrongReply
from ...records.measurements.checks import Replies
from ...text.units import pluralize
from ..engine.fault_marks import read_episodes
from ..engine.recording import WRONG_REPLY_PREFIX
from ..polling.confirmed_lists import is_revivable, must_stay
from . import lost_writes
from .fields import FieldDifference, Fields, describe, differences
from .ledger import Ledger

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord, HasId, NodeRecord, ServiceRecord
    from ..engine.recording import Recording
    from ..engine.reply_store import StoredReply
    from ..engine.reporter import Reporter
    from .writes import WrittenService

CLOCK_SLACK = 0.05  # allowed difference between the journal's timestamps and the calls' timestamps, in seconds
FOLLOWER_LAG = 5.0  # seconds that a follower may be behind the leader
LEADER_TIMEOUT = 1.0  # seconds to wait for a leader to be found
MAX_EXAMPLES = 5
LISTS = {
    "ListServices": "service",
    "ListContainers": "container",
    "ListNodes": "node",
    "ListSecrets": "secret",
    "ListVolumes": "volume",
}


def merge_summaries(first: Replies | None, second: Replies) -> Replies:
    """Merge two reply summaries by adding up their counts. ``first`` may be None."""
    if first is None:
        return second
    checked = (first.checked or 0) + (second.checked or 0)
    return Replies(
        answered=(first.answered or 0) + (second.answered or 0),
        checked=checked,
        wrong=(first.wrong or 0) + (second.wrong or 0) if checked else None,
        lag_allowed=second.lag_allowed,
        examples=[*first.examples, *second.examples][:MAX_EXAMPLES],
    )


class ReplyDefect(t.NamedTuple):
    """An error in the content of a reply.

    It counts only against calls that were sent after the Unix time ``after`` and finished before ``before``.
    """

    kind: str
    detail: str
    after: float = -math.inf
    before: float = math.inf
    revived: str = ""  # the id of a retired record that came back, which does not make the reply wrong
    event: WrongReply | None = None


class ReplyTally:
    """Checks the replies in any number of recordings, and accumulates the results."""

    def __init__(self) -> None:
        self._answered = self._checked = 0
        self._wrong_by_kind = Counter[str]()
        self._examples: dict[str, str] = {}
        self._lag = 0.0
        self.events: list[WrongReply] = []  # of the examples that are not yet in the journal

    def check(self, recording: Recording, ledger: Ledger, lag: float) -> None:
        """Mark calls that got a wrong reply as failed. The manager may trail the leader by up to ``lag`` seconds."""
        self._lag = max(self._lag, lag)
        self._answered += len(recording) - recording.failed
        replies, recording.replies.kept = recording.replies.kept, []
        self._checked += sum(len(reply.calls) for reply in replies)
        times = _CallTimes(recording)
        errors_by_row: dict[int, str] = {}
        for reply, defects in _find_defects(replies, times, ledger, lag):
            for row in times.rows(reply) if defects else ():
                sent, done = times.of(row)
                applicable = [defect for defect in defects if defect.after < sent and done < defect.before]
                call_times.current().revived.update(defect.revived for defect in applicable if defect.revived)
                if applicable := [defect for defect in applicable if not defect.revived]:
                    kind = f"{reply.method} {applicable[0].kind}"
                    errors_by_row[row] = ErrorText(f"{WRONG_REPLY_PREFIX}: {kind}", [WRONG_REPLY])
                    self._wrong_by_kind[kind] += 1
                    self._add_example(kind, reply.method, applicable[0], done)
        recording.reject(errors_by_row)

    def _add_example(self, kind: str, method: str, defect: ReplyDefect, answered: float) -> None:
        if kind not in self._examples:
            self._examples[kind] = f"{method} {defect.detail}"
            if defect.event:
                event = copy.copy(defect.event)  # several kinds of call may share the defect
                event.at, event.method = answered, method
                self.events.append(event)

    def summary(self) -> Replies:
        """Return the ``replies`` section of a phase's measurements. ``wrong`` is None if no reply was checked."""
        return Replies(
            answered=self._answered,
            checked=self._checked,
            wrong=self._wrong_by_kind.total() if self._checked else None,
            lag_allowed=self._lag if math.isfinite(self._lag) else None,
            examples=[self._examples[kind] for kind, _count in self._wrong_by_kind.most_common(MAX_EXAMPLES)],
        )


class ReplyChecks(ReplyTally):
    """Checks one manager's replies against the run's journal.

    ``was_leader`` is true if that manager was the leader when the calls began.
    """

    def __init__(self, cluster: Cluster, manager: str, reporter: Reporter, *, was_leader: bool = False) -> None:
        super().__init__()
        self._was_leader = was_leader
        self._cluster = cluster
        self._manager = manager
        self._reporter = reporter

    async def apply(self, recording: Recording) -> None:
        """Mark calls that got a wrong reply as failed, allowing for how far this manager may trail the leader.

        Decoding the replies is slow, so do not call this while calls are being timed.
        """
        if any(reply.method == "ListServices" for reply in recording.replies.kept):
            await lost_writes.check_leader(self._cluster, self._reporter)
        ledger = Ledger.of(self._reporter.journal, _services_in(recording.replies.kept))
        recording.clock_error += self._reporter.journal.clock_step()  # the calls are timed by the monotonic clock
        managers = self._cluster.managers.keys()
        # A single manager cannot lag, so ignore faults on it.
        manager_faults = [
            episode
            for episode in read_episodes(self._reporter.run_dir)
            if len(managers) > 1 and episode.nodes & managers
        ]
        # After a fault on a manager, any manager may be partitioned or replaying its log, so tolerate stale replies.
        # Once the cluster has recovered, require up-to-date replies from the leader, unless the fault targeted it.
        if any(self._manager in episode.nodes or episode.recovered > recording.origin for episode in manager_faults):
            lag = math.inf
        else:
            lag = await self._allowed_lag()
        self.check(recording, ledger, math.inf if manager_faults and lag else lag)
        while self.events:
            self._reporter.event(self.events.pop(0))

    async def _allowed_lag(self) -> float:
        """Return how many seconds this manager may trail the leader."""
        try:
            leader, _client = await self._cluster.leader(LEADER_TIMEOUT)
        except WarrenError:
            return FOLLOWER_LAG
        if leader == self._manager:
            return 0.0
        # A manager that lost its leadership was stalled or partitioned, so it may be arbitrarily far behind.
        return math.inf if self._was_leader else FOLLOWER_LAG


def _services_in(replies: Sequence[StoredReply]) -> Iterator[str]:
    """Yield the ids and names of the services that replies mention."""
    for reply in replies:
        try:
            content = decode_reply(reply.method, reply.data)
        except WarrenError:
            continue  # _find_defects() reports it
        if reply.method == "ListContainers":
            yield from (container.service_id for container in content.containers)
        elif reply.method == "ListServices":
            yield from (key for service in content.services for key in (service.id, service.name))
        elif reply.method in ("GetService", "UpdateService"):
            yield from (content.service.id, content.service.name)


class _CallTimes:
    """Looks up the Unix times at which the calls of a recording were sent and finished."""

    def __init__(self, recording: Recording) -> None:
        self._recording = recording
        self._rows: dict[int, int] = {}

    def rows(self, reply: StoredReply) -> list[int]:
        """Return the row numbers, in the recording, of all calls whose reply was identical to ``reply``."""
        self._rows = self._rows or {index: row for row, index in enumerate(self._recording.index)}
        return [self._rows[index] for index in reply.calls]

    def of(self, row: int) -> tuple[float, float]:
        """Return the Unix times ``(sent, done)`` of a call, widened by the clock error."""
        recording = self._recording
        origin, error = recording.origin, recording.clock_error
        return origin + recording.sent[row] - error, origin + recording.done[row] + error

    def span(self, reply: StoredReply) -> tuple[float, float]:
        """Return (earliest finish time, latest send time) of the calls that received this reply, as Unix times.

        To allow for clock error, the finish time is moved slightly later and the send time slightly earlier.
        """
        recording, rows = self._recording, self.rows(reply)
        first_done, last_sent = min(map(recording.done.__getitem__, rows)), max(map(recording.sent.__getitem__, rows))
        return recording.origin + first_done + CLOCK_SLACK, recording.origin + last_sent - CLOCK_SLACK


def _find_defects(
    replies: Sequence[StoredReply], times: _CallTimes, ledger: Ledger, lag: float
) -> Iterator[tuple[StoredReply, list[ReplyDefect]]]:
    """Check the replies, and yield each with its list of defects."""
    records = _RecordChecks(ledger, lag + CLOCK_SLACK)
    lists = _ListChecks(times, lag)
    for reply in replies:
        try:
            content = decode_reply(reply.method, reply.data)
        except WarrenError:
            detail = f"returned {pluralize(len(reply.data), 'byte')} that do not decode"
            yield reply, [ReplyDefect("cannot be decoded", detail)]
            continue
        if reply.method in LISTS:
            items = getattr(content, f"{LISTS[reply.method]}s")
            lists.add(reply, items, list(records.of_list(reply.method, items)))
        elif reply.method in ("GetService", "UpdateService"):
            yield reply, list(records.of_single(reply, content.service))
    yield from lists.compare()


class _Listing(t.NamedTuple):
    """A list reply, with the keys of its items and the defects of its records."""

    reply: StoredReply
    keys: set[str]
    defects: list[ReplyDefect]


class _ListChecks:
    """Finds the items that a list reply omits, although an earlier and a later reply to the same request have them."""

    def __init__(self, times: _CallTimes, lag: float) -> None:
        self._times = times
        self._lag = lag
        self._listings: dict[tuple[str, bytes], list[_Listing]] = {}  # by method and request
        self._retired: set[str] = set()
        self._purged: set[str] = set()
        self._interned: dict[str, str] = {}  # interns the item keys, so that the replies share one copy of each string

    def add(self, reply: StoredReply, items: Sequence[HasId], defects: list[ReplyDefect]) -> None:
        """Remember which items a reply lists, and the defects found in it so far."""
        keys: set[str] = set()
        for item in items:
            key = _key(reply.method, item)
            keys.add(self._interned.setdefault(key, key))
            if must_stay(item):
                continue
            if is_revivable(item):
                self._retired.add(key)
            else:
                self._purged.add(key)
        self._listings.setdefault((reply.method, reply.request), []).append(_Listing(reply, keys, defects))

    def compare(self) -> Iterator[tuple[StoredReply, list[ReplyDefect]]]:
        """Yield each reply with its defects, including the items that it omits."""
        for listings in self._listings.values():
            spans = self._spans(listings)
            for listing in listings:
                listing.defects.extend(self._omissions(listing, spans))
                yield listing.reply, listing.defects

    def _spans(self, listings: list[_Listing]) -> dict[str, tuple[float, float]]:
        """Return the Unix times between which an item must be listed, for the items that some of the replies lack."""
        if not math.isfinite(self._lag) or len(listings) < 2:
            return {}
        spans: dict[str, tuple[float, float]] = {}
        always_listed = set.intersection(*(listing.keys for listing in listings))
        for listing in listings:
            first_done, last_sent = self._times.span(listing.reply)
            for key in listing.keys - always_listed - self._purged:
                since, until = spans.get(key, (first_done, last_sent))
                spans[key] = min(since, first_done), max(until, last_sent)
        return spans

    def _omissions(self, listing: _Listing, spans: dict[str, tuple[float, float]]) -> Iterator[ReplyDefect]:
        noun = LISTS[listing.reply.method]
        listed_keys = listing.keys
        for key, (since, until) in spans.items():
            if since < until and key not in listed_keys:
                detail = f"returned {pluralize(len(listed_keys), noun)} without {key.partition(' ')[0]}"
                detail += ", which it listed before and after"
                revived = key if key in self._retired else ""
                yield ReplyDefect(f"lacks a {noun}", detail, since, until, revived)


def _key(method: str, item: HasId) -> str:
    """Return a key that identifies a listed item and is never reused.

    A node's key includes its creation time, because a node can register again under the same id.
    """
    if method == "ListNodes":
        created = t.cast("NodeRecord", item).created_at
        return f"{item.id} {created.seconds}.{created.nanos}"
    return item.id


class _RecordChecks:
    """Compares the records in replies with the ledger. A stale one may be ``lag`` seconds old."""

    def __init__(self, ledger: Ledger, lag: float) -> None:
        self._ledger = ledger
        self._lag = lag
        self._defects_by_record: dict[bytes, list[ReplyDefect]] = {}  # most records are the same in many replies

    def of_list(self, method: str, items: Sequence[HasId]) -> Iterator[ReplyDefect]:
        noun, id_counts = LISTS[method], Counter(item.id for item in items)
        for item_id, count in id_counts.items():
            if count > 1:
                repeated = f"the {noun} {item_id}" if item_id else f"a {noun} without an id"
                yield ReplyDefect(f"repeats a {noun}", f"returned {repeated} {count} times in a list of {len(items)}")
        if method == "ListContainers":
            yield from filter(None, map(self._of_container, t.cast("Sequence[ContainerRecord]", items)))
        if method != "ListServices":
            return
        for service in self._ledger.services.values():
            if service.id not in id_counts:
                detail = f"returned {pluralize(len(items), 'service')} without {service.name}, which was acknowledged"
                after, before = service.create.applied + self._lag, service.delete_sent - CLOCK_SLACK
                yield ReplyDefect("lacks a service", detail, after, before, event=_event(service, found=False))
        for item in t.cast("Sequence[ServiceRecord]", items):
            yield from self._of_service(item)

    def of_single(self, reply: StoredReply, item: ServiceRecord) -> list[ReplyDefect]:
        request = message(METHODS[reply.method].request).FromString(reply.request)
        field = "id" if request.id else "name"
        requested, returned = getattr(request, field), getattr(item, field)
        if returned != requested:
            return [
                ReplyDefect(
                    "returns another service", f"returned {returned or 'no service'} when asked for {requested}"
                )
            ]
        return self._of_service(item)

    def _of_container(self, item: ContainerRecord) -> ReplyDefect | None:
        service = self._ledger.services.get(item.service_id)
        if service is None:
            return None
        expected: Fields = {"service_name": service.name}
        if not service.may_have_had(item, "image"):
            expected["image"] = service.fields_at(math.inf)["image"]
        if wrong := list(differences(item, expected)):
            detail = f"returned container {item.id} with {describe(wrong)}"
            return ReplyDefect(f"has a wrong {wrong[0].field} field", detail, event=_event(service, wrong, item.id))
        return None

    def _of_service(self, item: ServiceRecord) -> list[ReplyDefect]:
        key = item.SerializeToString()
        if key not in self._defects_by_record:
            namesake = self._ledger.by_name.get(item.name)
            service = self._ledger.services.get(item.id) or self._ledger.services.get(namesake.id if namesake else "")
            self._defects_by_record[key] = list(self._compare(item, service)) if service else []
        return self._defects_by_record[key]

    def _compare(self, item: ServiceRecord, service: WrittenService) -> Iterator[ReplyDefect]:
        if item.id != service.id:
            if not service.create.retried:
                yield ReplyDefect("has a wrong id", f"returned {service.name} with id {item.id!r}, not {service.id!r}")
            return
        for wrong in service.contradictions(item):
            after = wrong.after + self._lag if wrong.stale else wrong.after
            if wrong.race:
                continue
            if wrong.differences:
                kind = f"has a wrong {wrong.differences[0].field.partition('.')[0]} field"
                detail = f"returned {service.name} with {describe(wrong.differences)}"
                yield ReplyDefect(
                    kind, detail, after, wrong.before - CLOCK_SLACK, event=_event(service, wrong.differences)
                )
            else:
                detail = f"returned {service.name}, which was deleted"
                yield ReplyDefect("has a deleted service", detail, after, event=_event(service))


def _event(
    service: WrittenService, wrong: Sequence[FieldDifference] = (), container: str = "", *, found: bool = True
) -> WrongReply:
    return WrongReply(at=0.0, name=service.name, method="", differences=wrong, container=container, found=found)
