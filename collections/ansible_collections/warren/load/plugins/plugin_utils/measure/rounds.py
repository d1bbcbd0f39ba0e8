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

from ...module_utils.records.measurement import (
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
from ...module_utils.records.step import StepRecord
from ...module_utils.stats.summaries import number
from ..results.model import Measurements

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


def merge_rounds(results: t.Sequence[StepRecord]) -> StepRecord:
    """Merge the records of a phase's rounds into one. Return {} if no round has measurements.

    A round that raised an error has no measurements and is skipped; the run reports that error separately.
    """
    records = [result.copy() for result in results if "measurements" in result]
    if len(records) < 2:
        return records[0] if records else {}
    early_stops = [
        f"in round {round_number} {record['stopped']}"
        for round_number, record in enumerate(records, 1)
        if record.get("stopped")
    ]
    return {
        **records[-1],
        "measurements": _merge_measurements([record["measurements"] for record in records]),
        "stopped": "; ".join(early_stops),
        "problems": _prefix_with_round([record.get("problems") or [] for record in records]),
        "retries": dict(sum((Counter(record.get("retries") or {}) for record in records), Counter()).most_common()),
    }


def in_rounds(measurements: object) -> bool:
    """Return whether the create and container measurements were aggregated over several rounds."""
    tree = measurements if isinstance(measurements, dict) else {}
    return "settle" in tree or (isinstance(tree.get("create"), dict) and "round_times" in tree["create"])


def _prefix_with_round(sentences: list[list[str]]) -> list[str]:
    """Join the messages of all rounds into one list, each prefixed with its round's number."""
    numbered = [f"Round {round_number}: {text}" for round_number, texts in enumerate(sentences, 1) for text in texts]
    return numbered[:MAX_MESSAGES]


def _merge_measurements(rounds: list[Row]) -> Row:
    merged = dict(rounds[-1])
    if timestamp_keys := [name for name in TIMESTAMP_KEYS if name in merged]:
        merged["round_times"] = [{name: row[name] for name in timestamp_keys} for row in rounds]
    if _subtrees(rounds, "reads"):
        merged["reads"] = _merge_reads([tree_at(row, "reads") for row in rounds])
    if _subtrees(rounds, "delete_time"):
        merged["delete_time"] = _worst_distribution(rounds, "delete_time")
    if "orphans" in merged:
        return merged | _settle_totals(rounds)
    merged = {name: _merge_value(rounds, name, last) for name, last in merged.items()}
    if "settled" in merged:
        merged |= _await_outcome(rounds, merged)
    if "first_sent" in merged:
        merged["first_sent"] = min((sent.value for row in rounds if (sent := read(row, "first_sent"))), default=None)
        merged |= _rates(rounds)
    return merged


def _settle_totals(rounds: list[Row]) -> Row:
    """Return the totals of a settle step. Its leftover counts are already cumulative, so do not add them up."""
    totals: Row = {}
    if fates := _subtrees(rounds, "fates"):
        totals["fates"] = fates[-1] | {"removed": _total(fates, "removed")}
    if "services_left" in rounds[-1]:  # not cumulative: each round deletes the services that the previous one left
        totals["services_left"] = max(count_at(row, "services_left") or 0 for row in rounds)
    return totals | {name: _total(rounds, name) for name in ("deleted", "duration")}


def _merge_value(rounds: list[Row], name: str, last: object) -> object:
    """Return one measurement over all rounds, or ``last``, the last round's value, if no rule merges it."""
    if name in ADDED:
        return _total(rounds, name) if all(name in row for row in rounds) else None
    if name in COUNTS:
        return _summed_counts(rounds, name)
    if name == "start_by_node":
        return _longest_by_node(_subtrees(rounds, name))
    if name in SPREADS and _subtrees(rounds, name):
        return _worst_distribution(rounds, name)
    if name == "scheduler":
        return _merge_ticks([tree_at(row, name) for row in rounds])
    if name == "nodes_ready":
        return _lowest_count(rounds, name)
    if name in RESOLUTIONS:
        return max(_subtrees(rounds, name), key=duration_sort_key, default=last)
    return last


def _longest_by_node(rounds: list[Row]) -> dict[str, float]:
    times = [(require(seconds), node) for row in rounds for node, seconds in row.items()]
    return {node: seconds for seconds, node in sorted(times)}  # keeps the longest time of each node


def _lowest_count(rounds: list[Row], name: str) -> int | None:
    return min((count for row in rounds if (count := count_at(row, name)) is not None), default=None)


def _await_outcome(rounds: list[Row], totals: Row) -> Row:
    """Return whether the await step settled in every round, what it missed, and its share of polling."""
    settled = all(row["settled"] for row in rounds)
    missing = _prefix_with_round([texts_at(row, "missing") for row in rounds])
    duration = value_at(totals, "duration")
    polling = value_at(totals, "poll_time")
    return {
        "settled": settled,
        "missing": missing,
        "last_running": None,  # the time until the last container ran is meaningless across rounds
        "poll_share": 100 * polling / duration if duration and polling is not None else None,
    }


def _rates(rounds: list[Row]) -> Row:
    """Return the service creation rates (``rate`` and ``server_rate``) over all rounds.

    Rounds in which a setting capped the rate are excluded, unless every round was capped.
    """
    uncapped = [row for row in rounds if not lookup(row, "rate.capped")]
    total_created, seconds, unstalled_seconds = 0, 0.0, 0.0
    for row in uncapped or rounds:
        created = int(require(row, "created") + require(row, "found"))
        pace, duration = value_at(row, "rate_planned"), value_at(row, "duration") or 0.0
        planned_seconds = (created + (count_at(row, "failed") or 0)) / pace if pace else 0.0
        total_created += created
        seconds += max(duration, planned_seconds)
        unstalled_seconds += max(duration - (value_at(row, "stalled") or 0.0), planned_seconds)
    rate = number(total_created / seconds if seconds else None, "1/s", total_created)
    if not uncapped:
        rate["capped"] = text_at(rounds[-1], "rate.capped")
    return {
        "rate": rate,
        "server_rate": number(total_created / max(unstalled_seconds, 1e-6) if seconds else None, "1/s", total_created),
    }


def _merge_reads(rounds: list[Row]) -> Row:
    """Merge the metrics of the reads that ran alongside writes, taking each statistic from its worst round."""
    merged = dict(max(rounds, key=lambda reads: _slowness_key(tree_at(reads, "response_time"))))
    for spread in ("response_time", "server_time"):
        merged[spread] = _worst_distribution(rounds, spread)
    merged["errors"] = _summed_counts(rounds, "errors")
    return merged | {name: _total(rounds, name) for name in ("calls", "ok", "error_count")}


def _merge_ticks(rounds: list[Row]) -> Row:
    """Return the scheduler's ticks of the round with the lowest rate, and the longest durations of any round."""
    slowest = min(rounds, key=lambda ticks: duration_sort_key(ticks.get("rate")))
    duration_keys = slowest.keys() & {"placing", "duration"}
    return slowest | {name: worst_figure([tree_at(ticks, name) for ticks in rounds]) for name in duration_keys}


def _worst_distribution(rounds: list[Row], spread: str) -> Row:
    """Return a distribution in which each statistic is that of its worst round."""
    statistics = dict.fromkeys(name for row in rounds for name in tree_at(row, spread))
    return {name: worst_figure([tree_at(row, f"{spread}.{name}") for row in rounds]) for name in statistics}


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
    if with_missing := [other for other in others if other.get("missing")]:
        worst = [value_at(other, "worst") for other in with_missing]
        figure["missing"] = sum(count_at(other, "missing") or 0 for other in with_missing)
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
    return [subtree for row in rounds if (subtree := tree_at(row, path))]


def _total(rounds: list[Row], name: str) -> float | None:
    """Return the sum over the rounds, or None if no round has a value. A sum of counts stays an integer."""
    values = [value for row in rounds if isinstance(value := row.get(name), (int, float))]
    return sum(values) if values else None


def _summed_counts(rounds: list[Row], name: str) -> dict[str, int]:
    return dict(sum((Counter(counts_at(row, name)) for row in rounds), Counter()).most_common())
