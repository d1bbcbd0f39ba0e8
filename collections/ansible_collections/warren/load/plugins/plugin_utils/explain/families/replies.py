# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The families `replies` and `refusals`: every RPC is answered, and correctly."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ....module_utils.judge.cause_table import STATED_ERROR
from ....module_utils.records.events import WrongReply
from ....module_utils.records.measurements.calls import RpcRow
from ....module_utils.text.units import pluralize, quantity
from ...measure.calls import rpcs
from ...results.model import Terms
from ..findings.evidence import Evidence, Finding, about, format_count, format_counts
from .base import Check
from .examples import Example, Missed, refused_write
from .planned import CALLING, PlannedCase, path_of

# The (median, tail) latencies in ms above which an RPC counts as slow. They match the latency objectives' limits.
SLOW_READ, SLOW_WRITE = (100.0, 1000.0), (500.0, 2000.0)


def _reply_terms(plan: PlannedCase) -> Terms | bool:
    needs = [*(f"{path_of(step)}.replies" for step in plan.steps("latency")), *plan.checks("replies")]
    needs += ["replies.read_back"] if plan.schedule.creates_read_back else []
    return plan.has("create", "capacity", *CALLING) and Terms(needs=needs)


@about("replies")
def wrong_replies(evidence: Evidence) -> Iterator[Finding]:
    replies = evidence.measurements.replies
    if wrong_count := int(replies.wrong.value or 0):
        examples = [f"{example.rstrip('.')}." for example in replies.examples[:3]]
        yield Finding(
            "wrong-replies",
            "problem",
            f"{wrong_count} of {format_count(replies.checked, 'checked reply', 'checked replies')} "
            f"{'was' if wrong_count == 1 else 'were'} wrong",
            " ".join(examples),
            details=examples,
            objective="wrong-replies",
        )


def _wrongly_returned(miss: Missed) -> Example | None:
    for event in miss.replay.of_kind(WrongReply):
        if service := miss.named([event.name]):
            since = max((write.sent for write in service.writes if write.sent <= event.at), default=-math.inf)
            return Example(service, since=since, until=event.at, containers=bool(event.container))
    return None


def failed_or_slow_rpcs(evidence: Evidence) -> Iterator[Finding]:
    """Report the RPCs that refused calls or were slow, except those that an objective already covers."""
    run, timed = evidence.measurements, evidence.timed_methods()
    overloaded = run.capacity or run.faults.faults  # overload and faults make calls slow
    for row in run.rpcs.rows:
        from_generator = row.caller == rpcs.GENERATOR
        unreported = from_generator and row.failed and not overloaded and row.method not in (*timed, "CreateService")
        if row.refused or unreported:
            yield _failed_rpc(row)
        if _is_latency_covered(evidence, row):
            continue
        if latency_text := _describe_slow_latency(row, tail=not overloaded):
            calls = _describe_calls(row, row.calls - row.failed, "answered call" if row.failed else "call")
            sentence = f"{row.method} took {latency_text} of {calls}"
            yield Finding(f"rpc-slow-{row.method}", "warning", sentence, families=("calls", "containers"))


def _describe_calls(row: RpcRow, count: int, noun: str) -> str:
    """Format a number of calls, with their caller unless that is the load generator."""
    calls = pluralize(count, noun)
    return calls if row.caller == rpcs.GENERATOR else f"{calls} from {row.caller}"


def _failed_rpc(row: RpcRow) -> Finding:
    errors = format_counts({text.removeprefix(f"{row.method}: "): count for text, count in row.errors.items()})
    return Finding(
        f"rpc-refused-{row.method}",
        "problem" if row.refused else "note",
        f"{row.method} failed in {row.failed} of {_describe_calls(row, row.calls, 'call')}{errors}",
        families=("refusals", "cleanup", "leaks") if row.method == "DeleteService" else ("refusals",),
        role=STATED_ERROR,
        objective="calls-refused",
        sign=row.method if row.refused else "",
    )


def _is_latency_covered(evidence: Evidence, row: RpcRow) -> bool:
    """Return whether an RPC's latency needs no finding: an objective covers it, or the calls were only checks."""
    if row.caller == rpcs.GENERATOR:
        return row.method in evidence.timed_methods()
    if row.method == "Heartbeat" and evidence.measurements.hollow.missed_deadlines:
        return True
    return row.caller == rpcs.CHECKS


def _describe_slow_latency(row: RpcRow, *, tail: bool) -> str:
    """Describe the RPC's median or tail latency if it is above the limit for a slow RPC, or else return ""."""
    median_limit, tail_limit = SLOW_WRITE if row.write else SLOW_READ
    median, p99, largest = row.p50 or 0.0, row.p99 or 0.0, row.max or 0.0
    if median > median_limit:
        return f"{quantity(median, 'ms')}, as the median"
    if tail and (p99 or largest) > tail_limit:
        return f"{quantity(p99 or largest, 'ms')}, as the {'p99' if p99 else 'slowest'}"
    return ""


CHECKS = {
    "wrong-replies": Check(_reply_terms, _wrongly_returned),
    "calls-refused": Check(lambda plan: plan.has("create", "capacity", *CALLING), refused_write),
}
