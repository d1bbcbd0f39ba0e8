# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a phase that ran in each round of a load returned, as if it were one phase, so that all rounds are judged. Pure.

Counts are added up, spreads are those of the worst round, and details are those of the last.
"""

from __future__ import annotations

from .model import Record

import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number

Row = dict[str, t.Any]

ADDED = (
    *("services", "created", "found", "failed", "ambiguous", "left_out", "attempts", "retries", "duration", "stalled"),
    *("expected", "records", "running", "unscheduled", "not_running", "impossible"),
    *("polls", "poll_time", "poll_bytes", "poll_cpu_estimate"),
)
COUNTS = ("causes", "states", "placement")
SPREADS = ("send_lag", "service_time", "response_time", "scheduling_latency", "create_to_running")
RESOLUTIONS = ("create_to_running_resolution", "create_to_running_resolution_max")
MOMENTS = ("first_sent", "last_acknowledged", "started")  # kept of each round, in round_times
MOST_SENTENCES = 20


def over_rounds(results: t.Sequence[Record]) -> Record:
    """One result of a phase from that of each round; nothing of none.

    Of a round that broke there is none: the run has failed then, and says why.
    """
    measured = [result.copy() for result in results if "measurements" in result]
    if len(measured) < 2:
        return measured[0] if measured else {}
    early = [f"in round {place} {one['stopped']}" for place, one in enumerate(measured, 1) if one.get("stopped")]
    return {
        **measured[-1],
        "measurements": _measurements([one["measurements"] for one in measured]),
        "stopped": "; ".join(early),
        "problems": _told([one.get("problems") or [] for one in measured]),
        "retries": dict(sum((Counter(one.get("retries") or {}) for one in measured), Counter()).most_common()),
    }


def in_rounds(measurements: t.Any) -> bool:
    """Whether the creates and containers of these measurements are those of several rounds."""
    found = measurements if isinstance(measurements, dict) else {}
    return "settle" in found or (isinstance(found.get("create"), dict) and "round_times" in found["create"])


def _told(sentences: list[list[str]]) -> list[str]:
    """The sentences of all rounds, each with its round."""
    told = [f"Round {place}: {text}" for place, texts in enumerate(sentences, 1) for text in texts]
    return told[:MOST_SENTENCES]


def _measurements(rounds: list[Row]) -> Row:
    found = dict(rounds[-1])
    if moments := [name for name in MOMENTS if name in found]:
        found["round_times"] = [{name: one[name] for name in moments} for one in rounds]
    if reads := [one["reads"] for one in rounds if one.get("reads")]:
        found["reads"] = _reads(reads)
    if deletes := [one["delete_time"] for one in rounds if one.get("delete_time")]:
        found["delete_time"] = _worst(deletes)
    if "orphans" in found:  # phase settle counts what is left of all rounds
        return found | {name: sum(one[name] for one in rounds) for name in ("deleted", "duration")}
    for name in found:
        values = [one[name] for one in rounds if one.get(name) is not None]
        if name in ADDED:
            found[name] = sum(values) if values else None
        elif name in COUNTS:
            found[name] = dict(sum(map(Counter, values), Counter()).most_common())
        elif name in SPREADS and values:
            found[name] = _worst(values)
        elif name in RESOLUTIONS and values:
            found[name] = max(values, key=lambda one: one["value"] or 0.0)
    if "settled" in found:
        found["settled"] = all(one["settled"] for one in rounds)
        found["missing"] = _told([one["missing"] for one in rounds])
        found["last_running"] = None  # rounds lie between the first create and this
        found["poll_share"] = 100 * found["poll_time"] / found["duration"] if found["duration"] else None
    if "first_sent" in found:
        found["first_sent"] = min((one["first_sent"] for one in rounds if one["first_sent"] is not None), default=None)
        found |= _rates(rounds)
    return found


def _rates(rounds: list[Row]) -> Row:
    """``rate`` and ``server_rate`` of the rounds that were not held back by a cap, or else of all."""
    free = [one for one in rounds if not (one.get("rate") or {}).get("capped")]
    there, spent, unstalled = 0, 0.0, 0.0
    for one in free or rounds:
        created = one["created"] + one["found"]
        planned = (created + one.get("failed", 0)) / one["rate_planned"] if one.get("rate_planned") else 0.0
        there += created
        spent += max(one["duration"] or 0.0, planned)
        unstalled += max((one["duration"] or 0.0) - (one.get("stalled") or 0.0), planned)
    rate = number(there / spent if spent else None, "1/s", there)
    if not free:
        rate["capped"] = rounds[-1]["rate"]["capped"]
    return {"rate": rate, "server_rate": number(there / max(unstalled, 1e-6) if spent else None, "1/s", there)}


def _reads(rounds: list[Row]) -> Row:
    """The reads beside the writes: each statistic is that of the round in which it was worst."""
    found = dict(max(rounds, key=lambda one: _slowest(one["response_time"])))
    for spread in ("response_time", "server_time"):
        found[spread] = {
            name: max((one[spread][name] for one in rounds), key=lambda one: one["value"]) for name in found[spread]
        }
    found["errors"] = dict(sum((Counter(one["errors"]) for one in rounds), Counter()).most_common())
    return found | {name: sum(one[name] for one in rounds) for name in ("calls", "ok", "error_count")}


def _worst(spreads: list[Row]) -> Row:
    """The slowest spread. It is incomplete if that of any round is, and a lower bound if that of any round is."""
    worst = max(spreads, key=_slowest)
    return {name: with_gaps(one, (spread.get(name, {}) for spread in spreads)) for name, one in worst.items()}


def with_gaps(figure: Row, others: t.Iterable[Row]) -> Row:
    """A copy of a figure that stands for others too: incomplete if any of them is, and a lower bound if any is."""
    figure = dict(figure)
    for one in others:
        if one.get("complete") is False:
            figure |= {"complete": False, "coverage": one["coverage"]}
        if one.get("at_least"):
            figure |= {"at_least": True, "high": None}
    return figure


def _slowest(spread: Row) -> list[float]:
    """By its 99th percentile, then by its maximum, as of few there is only that."""
    values = [spread[name]["value"] for name in ("p99", "max")]
    return [-1.0 if value is None else value for value in values]
