# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Merge the records of a phase that ran in several rounds, so that all rounds are judged.

Counts are added up, each statistic comes from its own worst round, and other details come from the last round.
A value that one round lacks is incomplete, so that the others cannot pass for it.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number

from .measurement import (
    count_at,
    counts_at,
    lookup,
    read,
    require,
    text_at,
    texts_at,
    tree_at,
    value_at,
)
from .model import Measurements, Record

Row = Measurements

ADDED = (
    *("services", "created", "found", "failed", "ambiguous", "left_out", "attempts", "retries", "duration", "stalled"),
    *("expected", "records", "running", "unscheduled", "not_running", "impossible", "lost", "ever_running"),
    *("polls", "poll_time", "poll_bytes", "poll_cpu_estimate"),
)
COUNTS = ("causes", "states", "placement", "failed_starts", "start_errors")
SPREADS = ("send_lag", "service_time", "response_time", "scheduling_latency", "create_to_running")
RESOLUTIONS = ("create_to_running_resolution", "create_to_running_resolution_max")
# The timestamps that are kept separately for each round.
TIMESTAMP_KEYS = (
    "first_sent",
    "last_acknowledged",
    "started",
)
MAX_MESSAGES = 20


def merge_rounds(results: t.Sequence[Record]) -> Record:
    """Merge the records of a phase's rounds into one. Return {} if no round has measurements.

    A round that raised an error has no measurements and is skipped; the run reports that error separately.
    """
    measured = [result.copy() for result in results if "measurements" in result]
    if len(measured) < 2:
        return measured[0] if measured else {}
    early = [
        f"in round {place} {record['stopped']}" for place, record in enumerate(measured, 1) if record.get("stopped")
    ]
    return {
        **measured[-1],
        "measurements": _measurements([record["measurements"] for record in measured]),
        "stopped": "; ".join(early),
        "problems": _prefix_with_round([record.get("problems") or [] for record in measured]),
        "retries": dict(sum((Counter(record.get("retries") or {}) for record in measured), Counter()).most_common()),
    }


def in_rounds(measurements: object) -> bool:
    """Return whether the create and container measurements were aggregated over several rounds."""
    tree = measurements if isinstance(measurements, dict) else {}
    return "settle" in tree or (isinstance(tree.get("create"), dict) and "round_times" in tree["create"])


def _prefix_with_round(sentences: list[list[str]]) -> list[str]:
    """Join the messages of all rounds into one list, each prefixed with its round's number."""
    numbered = [f"Round {place}: {text}" for place, texts in enumerate(sentences, 1) for text in texts]
    return numbered[:MAX_MESSAGES]


def _measurements(rounds: list[Row]) -> Row:
    merged = dict(rounds[-1])
    if moments := [name for name in TIMESTAMP_KEYS if name in merged]:
        merged["round_times"] = [{name: measured[name] for name in moments} for measured in rounds]
    if _subtrees(rounds, "reads"):
        merged["reads"] = _merge_reads([tree_at(measured, "reads") for measured in rounds])
    if _subtrees(rounds, "delete_time"):
        merged["delete_time"] = _worst(rounds, "delete_time")
    if "orphans" in merged:  # a settle step's leftover counts are already cumulative, so do not add them up
        if fates := _subtrees(rounds, "fates"):
            merged["fates"] = fates[-1] | {"removed": _total(fates, "removed")}
        if "services_left" in merged:  # but each round deletes the services that the previous one left
            merged["services_left"] = max(count_at(measured, "services_left") or 0 for measured in rounds)
        return merged | {name: _total(rounds, name) for name in ("deleted", "duration")}
    for name in merged:
        if name in ADDED:
            merged[name] = _total(rounds, name) if all(name in measured for measured in rounds) else None
        elif name in COUNTS:
            merged[name] = _counted(rounds, name)
        elif name == "start_by_node":
            times = [(require(seconds), node) for row in _subtrees(rounds, name) for node, seconds in row.items()]
            merged[name] = {node: seconds for seconds, node in sorted(times)}  # keeps the longest time of each node
        elif name in SPREADS and _subtrees(rounds, name):
            merged[name] = _worst(rounds, name)
        elif name == "scheduler":
            merged[name] = _merge_ticks([tree_at(measured, name) for measured in rounds])
        elif name == "nodes_ready":
            merged[name] = min(
                (ready for measured in rounds if (ready := count_at(measured, name)) is not None), default=None
            )
        elif name in RESOLUTIONS and (resolutions := _subtrees(rounds, name)):
            merged[name] = max(resolutions, key=duration_sort_key)
    if "settled" in merged:
        merged["settled"] = all(measured["settled"] for measured in rounds)
        merged["missing"] = _prefix_with_round([texts_at(measured, "missing") for measured in rounds])
        merged["last_running"] = None  # the time until the last container ran is meaningless across rounds
        duration, polling = value_at(merged, "duration"), value_at(merged, "poll_time")
        merged["poll_share"] = 100 * polling / duration if duration and polling is not None else None
    if "first_sent" in merged:
        merged["first_sent"] = min(
            (sent.value for measured in rounds if (sent := read(measured, "first_sent"))), default=None
        )
        merged |= _rates(rounds)
    return merged


def _rates(rounds: list[Row]) -> Row:
    """Return the service creation rates (``rate`` and ``server_rate``) over all rounds.

    Rounds in which a setting capped the rate are excluded, unless every round was capped.
    """
    uncapped = [measured for measured in rounds if not lookup(measured, "rate.capped")]
    total, spent, unstalled = 0, 0.0, 0.0
    for measured in uncapped or rounds:
        created = int(require(measured, "created") + require(measured, "found"))
        pace, duration = value_at(measured, "rate_planned"), value_at(measured, "duration") or 0.0
        planned = (created + (count_at(measured, "failed") or 0)) / pace if pace else 0.0
        total += created
        spent += max(duration, planned)
        unstalled += max(duration - (value_at(measured, "stalled") or 0.0), planned)
    rate = number(total / spent if spent else None, "1/s", total)
    if not uncapped:
        rate["capped"] = text_at(rounds[-1], "rate.capped")
    return {"rate": rate, "server_rate": number(total / max(unstalled, 1e-6) if spent else None, "1/s", total)}


def _merge_reads(rounds: list[Row]) -> Row:
    """Merge the metrics of the reads that ran alongside writes, taking each statistic from its worst round."""
    merged = dict(max(rounds, key=lambda reads: _slowness_key(tree_at(reads, "response_time"))))
    for spread in ("response_time", "server_time"):
        merged[spread] = _worst(rounds, spread)
    merged["errors"] = _counted(rounds, "errors")
    return merged | {name: _total(rounds, name) for name in ("calls", "ok", "error_count")}


def _merge_ticks(rounds: list[Row]) -> Row:
    """Return the scheduler's ticks of the round with the lowest rate, and the longest durations of any round."""
    slowest = min(rounds, key=lambda ticks: duration_sort_key(ticks.get("rate")))
    durations = slowest.keys() & {"placing", "duration"}
    return slowest | {name: worst_figure([tree_at(ticks, name) for ticks in rounds]) for name in durations}


def _worst(rounds: list[Row], spread: str) -> Row:
    """Return a distribution in which each statistic is that of its worst round."""
    statistics = dict.fromkeys(name for measured in rounds for name in tree_at(measured, spread))
    return {name: worst_figure([tree_at(measured, f"{spread}.{name}") for measured in rounds]) for name in statistics}


def worst_figure(figures: list[Row]) -> Row:
    """Return the largest of some durations, with the highest bounds and the caveats of all."""
    worst = with_caveats(max(figures, key=duration_sort_key), figures)
    for bound in ("low", "high", "largest"):
        if worst.get(bound) is not None:
            worst[bound] = max(value for figure in figures if (value := value_at(figure, bound)) is not None)
    if any(value_at(figure) is None and figure.get("n") != 0 for figure in figures):
        worst |= {"complete": False, "coverage": "not measured in every round"}
    return worst


def with_caveats(figure: Row, others: t.Iterable[Row]) -> Row:
    """Return a copy of the measured value ``figure`` with the caveats of the values in ``others`` added.

    A caveat says that the data is incomplete, that the value is only a lower bound, or that calls went unanswered.
    If ``figure`` has a ``max`` key, it is set to the maximum of ``others``.
    """
    figure, others = dict(figure), list(others)
    if missing := [other for other in others if other.get("missing")]:
        worst = [value_at(other, "worst") for other in missing]
        figure["missing"] = sum(count_at(other, "missing") or 0 for other in missing)
        figure["worst"] = None if None in worst else max(duration_sort_key(figure), *filter(None, worst), 0.0)
    if "max" in figure:
        figure["max"] = max(value_at(other, "max") or duration_sort_key(other) for other in others)
    for other in others:
        if other.get("complete") is False:
            figure |= {"complete": False, "coverage": other["coverage"]}
        if other.get("at_least"):
            figure |= {"at_least": True, "high": None}
    return figure


def _slowness_key(spread: Row) -> list[float]:
    """Return a sort key for a distribution: its p99, with its maximum as a fallback for small samples."""
    return [duration_sort_key(spread.get(name)) for name in ("p99", "max")]


def duration_sort_key(figure: object) -> float:
    """Return a sort key for a duration. A missing duration sorts first."""
    value = value_at(figure)
    return -1.0 if value is None else value


def _subtrees(rounds: list[Row], path: str) -> list[Row]:
    return [subtree for measured in rounds if (subtree := tree_at(measured, path))]


def _total(rounds: list[Row], name: str) -> float | None:
    """Return the sum over the rounds, or None if no round has a value. A sum of counts stays an integer."""
    values = [value for measured in rounds if isinstance(value := measured.get(name), (int, float))]
    return sum(values) if values else None


def _counted(rounds: list[Row], name: str) -> dict[str, int]:
    return dict(sum((Counter(counts_at(measured, name)) for measured in rounds), Counter()).most_common())


# Deprecated aliases
MOMENTS = TIMESTAMP_KEYS
MOST_SENTENCES = MAX_MESSAGES
over_rounds = merge_rounds
with_gaps = with_caveats
