# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each row of the scorecard measured, as a short phrase."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import number, pluralize
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    count_at,
    counts_at,
    rows_at,
    tree_at,
    value_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.rollouts import rollouts
from ansible_collections.warren.load.plugins.plugin_utils.results.write_check import met_deletes

if t.TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

    Runs = Sequence[Measurements]


def describe(row_id: str, runs: Runs) -> str | None:
    """Return the figures of a row, given the measurements of its parts. None if it has none."""
    figures = _FIGURES.get(row_id)
    return figures(runs) if figures and runs else None


def _total(runs: Runs, *paths: str) -> int:
    return sum(count_at(run, path) or 0 for run in runs for path in paths)


def _seconds(run: Measurements, path: str) -> str | None:
    seconds = value_at(run, path)
    if seconds is None:
        return None
    return f"{seconds:.0f} s" if seconds >= 10 else f"{number(round(seconds, 1))} s"


def _replies(runs: Runs) -> str:
    return f"{_total(runs, 'replies.checked')} checked, {_total(runs, 'replies.wrong')} wrong"


def _races(runs: Runs) -> str:
    races = _total(runs, "defect_signs.races.updates", "defect_signs.races.deletes")
    return f"{_total(runs, 'defect_signs.races.lost')} of {pluralize(races, 'pair')} lost a write"


def _replicas(runs: Runs) -> str:
    expected = _total(runs, "await.expected")
    ran = f"{min(_total(runs, 'await.running'), expected)} of {expected} ran"
    return f"{ran}, {_total(runs, 'invariants.containers_changed')} replaced or extra"


def _scale(runs: Runs) -> str | None:
    steps = [step for step in rollouts(runs[0]).values() if "images" not in step]
    if not steps:
        return None
    slowest = max(steps, key=lambda step: value_at(step, "time") or 0.0)
    return f"{pluralize(len(steps), 'resize')}, each within {_seconds(slowest, 'time')}"


def _update(runs: Runs) -> str | None:
    step = tree_at(runs[0], "rolling_update")
    if not step:
        return None
    down = f"{_total([step], 'services_down')} of {pluralize(_total([step], 'services'), 'service')} had downtime"
    return f"{step['updated']} replaced in {_seconds(step, 'time')}, {down}"


def _deletes(runs: Runs) -> str:
    deleted = _total(runs, "cleanup.services_deleted", "delete.deleted")
    left_behind = [count for run in runs if (count := count_at(run, "cleanup.containers_left_behind")) is not None]
    stayed = f", {pluralize(sum(left_behind), 'container record')} stayed" if left_behind else ""
    return f"{pluralize(deleted, 'service')} deleted{stayed}"


def _dead_containers(runs: Runs) -> str | None:
    seconds = _seconds(runs[0], "kill_containers.time")
    return seconds and f"{_total(runs, 'kill_containers.killed')} ended, replaced within {seconds}"


def _real_worker(runs: Runs) -> str:
    started, stopped = _total(runs, "await.running"), _total(runs, "retired.observed")
    exits = f"{_total(runs, 'kill_containers.reported')} of {pluralize(_total(runs, 'kill_containers.killed'), 'exit')}"
    return f"started {started}, stopped {stopped}, {exits} seen with the right state"


def _worker_memory(runs: Runs) -> str | None:
    placed = max(counts_at(runs[0], "await.placement").values(), default=0)
    running = count_at(runs[0], "await.running")
    if not placed or running is None:
        return None
    return f"with {pluralize(min(placed, running), 'container')}"


def _worker_loss(runs: Runs) -> str | None:
    seconds = _seconds(runs[0], "loss.restored")
    return seconds and f"{pluralize(_total(runs, 'loss.replaced'), 'container')} moved in {seconds}"


def _leader_loss(runs: Runs) -> str | None:
    seconds = _seconds(runs[0], "failover.election")
    return seconds and f"new leader after {seconds}, {_replaced(runs)}"


def _outage(runs: Runs) -> str | None:
    faults = rows_at(runs[0], "faults.faults")
    seconds = _seconds(faults[0], "evidence.held") if faults else None
    return seconds and f"cut off for {seconds}, {_replaced(runs)}"


def _replaced(runs: Runs) -> str:
    return f"{pluralize(_total(runs, 'invariants.containers_changed'), 'container')} replaced"


def _restart(runs: Runs) -> str | None:
    seconds = _seconds(runs[0], "loss.restart.time")
    return seconds and f"served its whole state after {seconds}"


def _writes(runs: Runs) -> str:
    checks = [tree_at(run, "audit_writes") for run in runs]
    creates = pluralize(_total(checks, "acknowledged", "canaries.acknowledged"), "create")
    lost = f"{_total(checks, 'broken')} lost"
    if any(map(met_deletes, checks)):
        return f"{creates} and {pluralize(_total(checks, 'canaries.deletes'), 'delete')}, {lost}"
    return f"{creates}, {lost}; deletes not tested"


def _others(runs: Runs) -> str:
    processes = sum(len(rows_at(run, f"resources.{kind}")) for run in runs for kind in ("managers", "workers"))
    crashed = sum(count_at(run, "resources.crashed" if "faults" in run else "resources.ended") or 0 for run in runs)
    return f"{crashed} of {pluralize(processes, 'process', 'processes')} crashed under load"


_FIGURES: dict[str, Callable[[Runs], str | None]] = {
    "replies": _replies,
    "races": _races,
    "replicas": _replicas,
    "scale": _scale,
    "update": _update,
    "delete": _deletes,
    "dead-container": _dead_containers,
    "worker": _real_worker,
    "worker-memory": _worker_memory,
    "worker-loss": _worker_loss,
    "leader-loss": _leader_loss,
    "outage": _outage,
    "restart": _restart,
    "writes": _writes,
    "power-cut": _writes,
    "others": _others,
}
