# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.failed_starts``: how many containers failed to start, and why."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping, Sequence

from ....module_utils.node.sampler.start_errors import ID_CHARS
from ....module_utils.records.measurements.containers import FailedStarts, LogLocation, StartFailure
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT
from ....module_utils.records.run_containers import RunContainers
from ....module_utils.records.sampling import SamplerResult, WorkerLog

MAX_ROWS = 3


def failed_start_metrics(
    samplers: Sequence[SamplerResult], run: RunContainers, measurements: Measurements, *, real_workers: bool
) -> FailedStarts:
    """Return the failed starts with their most frequent reasons, or an empty record if there were none.

    ``logs`` says where to look if no reason is known.
    """
    logs = [log for sampler in samplers for log in sampler._worker_logs]
    waited, containers = measurements.await_, measurements.containers
    # A container that exits between two polls looks as if it had never started.
    exits = (containers.died.value or 0) if containers.hosts else 0
    attempts = sum(waited.failed_starts.values())
    ran_anyway = min(attempts, _count_ran_anyway(samplers, run))
    if ran_anyway:  # the worker ended them later, because Warren had retired them
        exits = 0
    reasons = _logged_reasons(logs, run, certain=True)
    if not reasons and attempts > exits:
        start_errors = Counter(waited.start_errors).most_common(MAX_ROWS)
        reasons = [StartFailure(text=text, count=count, processes=[]) for text, count in start_errors]
        reasons = reasons or _logged_reasons(logs, run, certain=False)
    if not (reasons or (real_workers and attempts > exits)):
        return FailedStarts()
    expected, started = waited.expected, waited.ever_running
    unstarted = 0 if expected is None or started is None else max(0, expected - started)
    if unstarted:  # a short wait can end before a heartbeat has reported the failures
        attempts = attempts or sum(reason.count for reason in reasons)
    to_explain = unstarted or measurements.invariants.containers_changed.value or 0
    return FailedStarts(
        expected=expected,
        started=started,
        attempts=attempts,
        ran_anyway=ran_anyway or ABSENT,
        is_cause=0 < to_explain <= 2 * attempts,
        nodes=waited.failed_starts,
        reasons=reasons,
        logs=_log_locations(samplers, waited.failed_starts),
    )


def _log_locations(samplers: Sequence[SamplerResult], failures_by_node: Mapping[str, int]) -> list[LogLocation]:
    """Return where the logs of the workers with the most failures are. One that was not read comes first."""
    logs = [(log, sampler.item.host) for sampler in samplers for log in sampler._worker_logs]
    logs.sort(key=lambda pair: (-failures_by_node.get(pair[0].node_id or pair[0].name, 0), pair[0].read))
    return [
        LogLocation(name=log.name, pid=log.pid, read=log.read, output=log.output, place=log.place, host=host)
        for log, host in logs[:MAX_ROWS]
    ]


def _count_ran_anyway(samplers: Sequence[SamplerResult], run: RunContainers) -> int:
    """Count the containers that Warren never listed as running, but that still ran when it listed them as ended."""
    count = 0
    for name, start, end, _code, _out_of_memory in (life for sampler in samplers for life in sampler.containerd.lives):
        listed_as_ended = run.records.ended.get(name)
        if start is None or listed_as_ended is None or name in run.records.ran:
            continue
        count += start < listed_as_ended < (math.inf if end is None else end)
    return count


def leading_objective(measurements: Measurements) -> str:
    """Return the id of the objective that comes before the others on containers, or "" for the usual order."""
    return "containers-running" if measurements.failed_starts.is_cause else ""


def _logged_reasons(logs: list[WorkerLog], run: RunContainers, *, certain: bool) -> list[StartFailure]:
    """Return the most frequent reasons in the workers' logs.

    Other people's containers and services that are meant to fail are ignored.
    """
    own_ids = {container[:ID_CHARS] for row in run.services if not row.failing for container in row.ids}
    by_reason: dict[str, Counter[str]] = {}
    for log in logs:
        for reason in (reason for reason in log.reasons if reason.certain == certain):
            if not (run.services and reason.ids) or own_ids.intersection(reason.ids):
                by_reason.setdefault(reason.text, Counter())[log.name] += reason.count
    return [
        StartFailure(text=text, count=counts.total(), processes=[name for name, _count in counts.most_common()])
        for text, counts in sorted(by_reason.items(), key=lambda item: -item[1].total())[:MAX_ROWS]
    ]
