# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Merge the records of a phase that ran in several rounds, so that all rounds are judged.

Counts are added up, each statistic comes from its own worst round, and other details come from the last round.
A value that one round lacks is incomplete, so that the others cannot pass for it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from ...module_utils.records.figures import Figure, Spread
from ...module_utils.records.measurement import require, value_of
from ...module_utils.records.measurements.calls import Reads
from ...module_utils.records.measurements.services import AwaitResult, CreateResult, Fates, Scheduler, SettleResult
from ...module_utils.records.record import ABSENT
from ...module_utils.records.shapes import load
from ...module_utils.records.step import StepRecord
from ...module_utils.stats.summaries import number

Row = dict[str, object]
# How the keys of create and await are merged.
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


def merge_rounds(results: Sequence[StepRecord]) -> StepRecord:
    """Merge the records of a phase's rounds into one, which is empty if no round has measurements.

    A round that raised an error has no measurements and is skipped; the run reports that error separately.
    """
    records = [copy for record in results if (copy := StepRecord() | record).measurements is not None]
    if len(records) < 2:
        return records[0] if records else StepRecord()
    early_stops = (f"in round {index} {record.stopped}" for index, record in enumerate(records, 1) if record.stopped)
    return records[-1] | StepRecord(
        measurements=_merge_measurements([record.measurements or {} for record in records]),
        stopped="; ".join(early_stops),
        problems=_prefix_with_round([record.problems for record in records]),
        retries=_summed(record.retries for record in records),
    )


def in_rounds(measurements: object) -> bool:
    """Return whether the create and container measurements were aggregated over several rounds."""
    tree = measurements if isinstance(measurements, dict) else {}
    return "settle" in tree or (isinstance(tree.get("create"), dict) and "round_times" in tree["create"])


def _prefix_with_round(sentences: Sequence[Sequence[str]]) -> list[str]:
    """Join the messages of all rounds into one list, each prefixed with its round's number."""
    numbered = [f"Round {round_number}: {text}" for round_number, texts in enumerate(sentences, 1) for text in texts]
    return numbered[:MAX_MESSAGES]


def _merge_measurements(rounds: list[Row]) -> Row:
    merged = dict(rounds[-1])
    if timestamp_keys := [name for name in TIMESTAMP_KEYS if name in merged]:
        merged["round_times"] = [{name: row[name] for name in timestamp_keys} for row in rounds]
    if any(row.get("reads") for row in rounds):
        merged["reads"] = _merge_reads(_column(Reads, rounds, "reads"))
    if any(row.get("delete_time") for row in rounds):
        merged["delete_time"] = _worst_distribution(_column(Spread, rounds, "delete_time"))
    if "orphans" in merged:
        return merged | _settle_totals([load(SettleResult, row) for row in rounds])
    merged = {name: _merge_value(rounds, name, last) for name, last in merged.items()}
    if "settled" in merged:
        merged |= _await_outcome([load(AwaitResult, row) for row in rounds], load(AwaitResult, merged))
    if "first_sent" in merged:
        merged |= _create_totals([load(CreateResult, row) for row in rounds])
    return merged


def _column[Kind](kind: type[Kind], rounds: list[Row], name: str) -> list[Kind]:
    """Return each round's value of a key. It is empty if the round has none."""
    return [load(kind, row.get(name) or {}) for row in rounds]


def _merge_value(rounds: list[Row], name: str, last: object) -> object:
    """Return one measurement over all rounds, or ``last``, the last round's value, if no rule merges it."""
    if name in ADDED:
        numbers = (value for row in rounds if isinstance(value := row.get(name), (int, float)))
        return _total(numbers) if all(name in row for row in rounds) else None
    if name in COUNTS:
        return _summed(_column(dict[str, int], rounds, name))
    if name == "start_by_node":
        times = [(seconds, node) for row in _column(dict[str, float], rounds, name) for node, seconds in row.items()]
        return {node: seconds for seconds, node in sorted(times)}  # keeps the longest time of each node
    if name in SPREADS and any(spreads := _column(Spread, rounds, name)):
        return _worst_distribution(spreads)
    if name == "scheduler":
        return _merge_ticks(_column(Scheduler, rounds, name))
    if name == "nodes_ready":
        return min((count for row in rounds if isinstance(count := row.get(name), int)), default=None)
    if name in RESOLUTIONS:
        return max(filter(None, _column(Figure, rounds, name)), key=duration_sort_key, default=last)
    return last


def _settle_totals(rounds: list[SettleResult]) -> SettleResult:
    """Return the totals of a settle step. Its leftover counts are already cumulative, so do not add them up."""
    totals = SettleResult(
        deleted=_total(row.deleted for row in rounds), duration=_total(row.duration for row in rounds)
    )
    if fates := [row.fates for row in rounds if row.fates]:
        totals.fates = fates[-1] | Fates(removed=_total(part.removed for part in fates))
    if rounds[-1].services_left is not None:  # each round deletes the services that the previous one left
        totals.services_left = max(row.services_left or 0 for row in rounds)
    return totals


def _await_outcome(rounds: list[AwaitResult], totals: AwaitResult) -> AwaitResult:
    """Return whether the await step settled in every round, what it missed, and its share of polling."""
    duration, polling = totals.duration, totals.poll_time
    return AwaitResult(
        settled=all(row.settled for row in rounds),
        missing=_prefix_with_round([row.missing for row in rounds]),
        last_running=None,  # the time until the last container ran is meaningless across rounds
        poll_share=100 * polling / duration if duration and polling is not None else None,
    )


def _create_totals(rounds: list[CreateResult]) -> CreateResult:
    """Return the time of the first create, and the creation rates over all rounds.

    Rounds in which a setting capped the rate are excluded from the rates, unless every round was capped.
    """
    uncapped = [row for row in rounds if not row.rate.capped]
    total_created, seconds, unstalled_seconds = 0, 0.0, 0.0
    for row in uncapped or rounds:
        created, duration = int(require(row.created) + require(row.found)), row.duration or 0.0
        planned_seconds = (created + (row.failed or 0)) / row.rate_planned if row.rate_planned else 0.0
        total_created += created
        seconds += max(duration, planned_seconds)
        unstalled_seconds += max(duration - (row.stalled or 0.0), planned_seconds)
    rate = number(total_created / seconds if seconds else None, "1/s", total_created)
    if not uncapped:
        rate.capped = rounds[-1].rate.capped
    return CreateResult(
        first_sent=min((row.first_sent for row in rounds if row.first_sent is not None), default=None),
        rate=rate,
        server_rate=number(total_created / max(unstalled_seconds, 1e-6) if seconds else None, "1/s", total_created),
    )


def _merge_reads(rounds: list[Reads]) -> Reads:
    """Merge the metrics of the reads that ran alongside writes, taking each statistic from its worst round."""
    return max(rounds, key=lambda reads: _slowness_key(reads.response_time)) | Reads(
        response_time=_worst_distribution([reads.response_time for reads in rounds]),
        server_time=_worst_distribution([reads.server_time for reads in rounds]),
        errors=_summed(reads.errors for reads in rounds),
        calls=_total(reads.calls for reads in rounds),
        ok=_total(reads.ok for reads in rounds),
        error_count=_total(reads.error_count for reads in rounds),
    )


def _merge_ticks(rounds: list[Scheduler]) -> Scheduler:
    """Return the scheduler's ticks of the round with the lowest rate, and the longest durations of any round."""
    slowest = min(rounds, key=lambda ticks: duration_sort_key(ticks.rate))
    return slowest | Scheduler(
        placing=worst_figure([ticks.placing for ticks in rounds]) if slowest.placing else ABSENT,
        duration=worst_figure([ticks.duration for ticks in rounds]) if slowest.duration else ABSENT,
    )


def _worst_distribution(spreads: list[Spread]) -> Spread:
    """Return a distribution in which each statistic is that of its worst round."""
    rounds = [spread.statistics for spread in spreads]
    names = dict.fromkeys(name for statistics in rounds for name in statistics)
    return Spread(**{name: worst_figure([statistics.get(name, Figure()) for statistics in rounds]) for name in names})


def worst_figure(figures: Sequence[Figure]) -> Figure:
    """Return the largest of some durations, with the highest bounds and the caveats of all."""
    worst = with_caveats(max(figures, key=duration_sort_key), figures)
    if worst.low is not None:
        worst.low = max(figure.low for figure in figures if figure.low is not None)
    if worst.high is not None:
        worst.high = max(figure.high for figure in figures if figure.high is not None)
    if worst.largest is not None:
        worst.largest = max(figure.largest for figure in figures if figure.largest is not None)
    if any(figure.value is None and figure.n != 0 for figure in figures):
        worst.complete, worst.coverage = False, "not measured in every round"
    return worst


def with_caveats(figure: Figure, others: Iterable[Figure]) -> Figure:
    """Return a copy of ``figure`` with the caveats of ``others`` added.

    A caveat says that the data is incomplete, that the value is only a lower bound, or that calls went unanswered.
    If ``figure`` has a ``max``, it is set to the maximum of ``others``.
    """
    figure, others = Figure() | figure, [Figure() | other for other in others]
    if with_missing := [other for other in others if other.missing]:
        worst = [other.worst for other in with_missing]
        figure.missing = _total(other.missing for other in with_missing)
        figure.worst = None if None in worst else max(duration_sort_key(figure), *filter(None, worst), 0.0)
    if figure.max is not None:
        figure.max = max(other.max or duration_sort_key(other) for other in others)
    for other in others:
        if other.complete is False:
            figure.complete, figure.coverage = False, other.coverage
        if other.at_least:
            figure.at_least, figure.high = True, None
    return figure


def _slowness_key(spread: Spread) -> list[float]:
    """Return a sort key for a distribution: its p99, with its maximum as a fallback for small samples."""
    return [duration_sort_key(spread.p99), duration_sort_key(spread.max)]


def duration_sort_key(figure: object) -> float:
    """Return a sort key for a duration. A missing duration sorts first."""
    value = value_of(figure)
    return -1.0 if value is None else value


def _total[Number: (int, float)](values: Iterable[Number | None]) -> Number | None:
    """Return the sum of the values that were measured, or None if none was."""
    measured = [value for value in values if value is not None]
    return sum(measured) if measured else None


def _summed(counts: Iterable[Mapping[str, int]]) -> dict[str, int]:
    return dict(sum(map(Counter, counts), Counter[str]()).most_common())
