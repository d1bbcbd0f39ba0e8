# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The families `replies` and `refusals`: every RPC is answered, and correctly."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ....module_utils.judge.cause_table import STATED_ERROR
from ....module_utils.records.events import WrongReply
from ....module_utils.records.measurement import count_at, counts_at, text_at, value_at
from ....module_utils.text.units import pluralize, quantity
from ...measure.calls import rpcs
from ...results.model import Measurements, Terms
from ..findings.evidence import Evidence, Finding, about, format_counts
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
    if wrong_count := evidence.count("replies.wrong"):
        examples = [f"{str(example).rstrip('.')}." for example in evidence.rows("replies.examples")[:3]]
        yield Finding(
            "wrong-replies",
            "problem",
            f"{wrong_count} of {evidence.format_count('replies.checked', 'checked reply', 'checked replies')} "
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
    timed = evidence.timed_methods()
    overloaded = evidence.get("capacity") or evidence.get("faults.faults")  # overload and faults make calls slow
    for row in evidence.table("rpcs.rows"):
        method = text_at(row, "method")
        from_generator = row["caller"] == rpcs.GENERATOR
        calls = _describe_calls(row, count_at(row, "calls") or 0, "call")
        unreported = from_generator and row["failed"] and not overloaded and method not in (*timed, "CreateService")
        if row["refused"] or unreported:
            yield _failed_rpc(row, method, calls)
        if _is_latency_covered(evidence, row, method, timed):
            continue
        if latency_text := _describe_slow_latency(row, tail=not overloaded):
            yield _slow_rpc(row, method, calls, latency_text)


def _describe_calls(row: Measurements, count: int, noun: str) -> str:
    """Format a number of calls, with their caller unless that is the load generator."""
    calls = pluralize(count, noun)
    return calls if row["caller"] == rpcs.GENERATOR else f"{calls} from {row['caller']}"


def _failed_rpc(row: Measurements, method: str, calls: str) -> Finding:
    errors = format_counts({text.removeprefix(f"{method}: "): n for text, n in counts_at(row, "errors").items()})
    sentence = f"{method} failed in {row['failed']} of {calls}{errors}"
    families = ("refusals", "cleanup", "leaks") if method == "DeleteService" else ("refusals",)
    return Finding(
        f"rpc-refused-{method}",
        "problem" if row["refused"] else "note",
        sentence,
        "",
        families,
        STATED_ERROR,
        "calls-refused",
    )


def _is_latency_covered(evidence: Evidence, row: Measurements, method: str, timed: set[str]) -> bool:
    """Return whether an RPC's latency needs no finding: an objective covers it, or the calls were only checks."""
    if row["caller"] == rpcs.GENERATOR:
        return method in timed
    if method == "Heartbeat" and evidence.count("hollow.missed_deadlines"):
        return True
    return row["caller"] == rpcs.CHECKS


def _slow_rpc(row: Measurements, method: str, calls: str, latency_text: str) -> Finding:
    answered = (count_at(row, "calls") or 0) - (count_at(row, "failed") or 0)
    if row["failed"]:
        calls = _describe_calls(row, answered, "answered call")
    sentence = f"{method} took {latency_text} of {calls}"
    return Finding(f"rpc-slow-{method}", "warning", sentence, families=("calls", "containers"))


def _describe_slow_latency(row: Measurements, *, tail: bool) -> str:
    """Describe the RPC's median or tail latency if it is above the limit for a slow RPC, or else return ""."""
    median_limit, tail_limit = SLOW_WRITE if row["write"] else SLOW_READ
    median, p99, largest = (value_at(row, name) or 0.0 for name in ("p50", "p99", "max"))
    if median > median_limit:
        return f"{quantity(median, 'ms')}, as the median"
    if tail and (p99 or largest) > tail_limit:
        return f"{quantity(p99 or largest, 'ms')}, as the {'p99' if p99 else 'slowest'}"
    return ""


CHECKS = {
    "wrong-replies": Check(_reply_terms, _wrongly_returned),
    "calls-refused": Check(lambda plan: plan.has("create", "capacity", *CALLING), refused_write),
}
