# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the facts for the rule about a busy host: starvation excuses the lateness that it can explain.

It explains a duration or a rate that would meet its limit without the wait for a CPU. How long queued work still needed
is unknown, so that is explained by a wait for at least half of the time.
"""

from __future__ import annotations

import dataclasses
import math
import re
import typing as t
from collections.abc import Iterator

from ..api.errors import other_than_timeouts
from ..records.audit import RunAudit
from ..records.measurements.tree import Measurements
from ..stats.starvation import MAX_UNPLACED, describe_wait, is_starved
from ..text.units import dimension
from .blame import STARVED_AND_LATE, Fact, holding
from .cause_evidence import Miss, surplus
from .limits import LimitCheck
from .measured import Measured
from .rows import ValidObjective

Suspicion = tuple[Fact, str]
"""Facts about the test bed, and the words for them."""

SLOW_ANSWER_MS = 1000.0  # a wait for a CPU that makes some calls time out makes others at least this slow
LATE_CALLS = 3  # if the workers miss fewer deadlines, all of them stay ready, and are only seconds behind

_TIMEOUTS = ("rpcs.refused", "latency.ok", "create.ambiguous")
# Late heartbeats take workers down, which replaces their containers, and calls pile up in the manager.
_EFFECTS = (
    *("workers-kept", "containers-running", "containers-stable", "containers-stopped", "containers-noticed"),
    *("containers-replaced", "exit-states", "side-effects", "load-held", "scale-converged", "update-finished"),
    *("manager-memory", "kept.goroutines", "leaks.goroutines", "resources.goroutines_growth"),
)
_TIMED_OUT = re.compile(r"deadline ?exceeded|time(?:d )?out|context canceled", re.IGNORECASE)


def suspicions(
    row: ValidObjective, miss: Miss, run: Measurements, audit: RunAudit, check: LimitCheck, measured: Measured
) -> Iterator[Suspicion]:
    """Yield each way in which a wait for a CPU may have caused a miss."""
    wait = audit.managers.disturbed if measured.starved is None else measured.starved
    is_timed = dimension(row.unit) == "time" or (dimension(row.unit) == "rate" and row.direction == "above")
    if wait and is_timed:
        wait = min(wait, 1 - _sleeping_share(miss, run))
        if check.verdict(_without_cpu_wait(row, measured, wait))[0] != "fail":
            own_text = describe_wait("a manager", wait)
            yield STARVED_AND_LATE, audit.managers.disturbance if measured.starved is None else own_text
    for shortage in filter(None, _shortages(miss, run, audit)):
        yield STARVED_AND_LATE | _exceptions(miss, run), shortage


def _shortages(miss: Miss, run: Measurements, audit: RunAudit) -> Iterator[str]:
    """If a miss is late work, yield the waits of at least half of the time that it may follow from, or else ""."""
    throughout = audit.managers.disturbance if is_starved(audit.managers.disturbed, unfinished=True) else ""
    # Only a percentile counts a wait that lasted throughout.
    slow_calls = (run.latency.response_time.max, run.latency.response_time.p99)
    of_calls = max((figure.starved for figure in slow_calls if figure.starved is not None), default=None)
    during_calls = describe_wait("a manager", of_calls) if of_calls and is_starved(of_calls, unfinished=True) else ""
    # A phase has a shortage only if it left work unfinished, so work that ran and then went missing has none.
    by_path = {
        "scale.unconverged": run.scale.cpu_shortage,
        "rolling_update.unconverged": run.rolling_update.cpu_shortage,
        "cleanup.containers_left": run.cleanup.cpu_shortage,
        "probe.writes.outages": run.probe.cpu_shortage,
        "loss.missing": run.loss.cpu_shortage,
        "rpcs.refused": run.rpcs.cpu_shortage,
        "latency.ok": throughout if of_calls is None else during_calls,
        **dict.fromkeys(("create.ambiguous", "loss.restored", "loss.returned", "kill_containers.time"), throughout),
    }
    yield from (shortage for path, shortage in by_path.items() if path in miss.path)
    if "await." in miss.path or miss.is_among(_EFFECTS):
        yield run.await_.cpu_shortage
    if miss.is_among(_EFFECTS) and _were_workers_late(run):
        yield run.hollow.cpu_shortage or throughout


def _were_workers_late(run: Measurements) -> bool:
    missed = [run.hollow.missed_deadlines, *(row.log.heartbeats_failed for row in run.resources.nodes)]
    return sum(filter(None, missed)) >= LATE_CALLS


def _exceptions(miss: Miss, run: Measurements) -> Fact:
    """Return what the run saw of a miss that no lateness causes."""
    if miss.is_among(_TIMEOUTS):
        return _of_timeouts(miss, run)
    failures, waits = run.failed_starts, (run.await_, run.scale, run.rolling_update, run.recovery)
    cannot_start = failures.is_cause and not any(_TIMED_OUT.search(reason.text) for reason in failures.reasons[:1])
    is_unplaced = any(wait.unplaced_for and wait.unplaced_for >= MAX_UNPLACED for wait in waits)
    is_wrong = {
        "update-finished": run.rolling_update.ended_outdated,
        "containers-running": run.await_.stray or cannot_start,
    }
    # A heartbeat that was sent before a kill can be committed after the replacement, and lists the container again.
    has_surplus = surplus(run) > (run.kill_containers.killed or 0)
    return holding(
        {
            Fact.WRONG_RESULT: is_wrong.get(miss.name) or (miss.is_among(_EFFECTS) and has_surplus),
            Fact.NO_PROGRESS: is_unplaced or run.await_.ignored_reports,
        }
    )


def _of_timeouts(miss: Miss, run: Measurements) -> Fact:
    """Return what else happened to the kind of calls that a miss counts. If none was answered, all calls speak."""
    rpcs, answers = run.rpcs.rows, [run.latency.response_time.max.value]
    other_errors = bool(other_than_timeouts(run.latency))
    if miss.family != "calls":
        refused = {rpc.method for rpc in rpcs if rpc.refused}
        own = [rpc for rpc in rpcs if rpc.method in (("CreateService",) if miss.family == "creates" else refused)]
        answers = [rpc.max for rpc in own]
        # Warren's own timeouts count as refusals. Those have a shortage only if each was slow.
        other_errors = not own or (miss.family == "creates" and any(map(other_than_timeouts, own)))
    slowest = max(list(filter(None, answers)) or [rpc.max for rpc in rpcs if rpc.max], default=math.inf)
    return holding({Fact.HANG: slowest < SLOW_ANSWER_MS, Fact.WRONG_RESULT: other_errors})


def _sleeping_share(miss: Miss, run: Measurements) -> float:
    """Return the fraction of their time that a miss's calls slept in Warren. Waiting for a CPU cannot explain that."""
    rpcs = {"calls": run.latency.mix, "reads": ("ListServices",), "creates": ("CreateService",)}.get(miss.family, ())
    shares = (site.share for site in run.sites if site.state == "sleeping" and site.rpc in rpcs)
    return max(filter(None, shares), default=0) / 100


def _without_cpu_wait(row: ValidObjective, measured: Measured, wait_fraction: float) -> Measured:
    """Estimate what a duration or rate would have been if the managers had never waited for a CPU.

    ``wait_fraction`` is the fraction of the time that they spent waiting.
    """
    running_fraction = max(1e-6, 1 - wait_fraction)
    factor = running_fraction if row.direction == "below" else 1 / running_fraction
    names = ("value", "low", "high", "largest")
    figures = {name: value for name in names if (value := getattr(measured, name)) is not None}
    timers = max(row.timers, measured.timers)
    scaled: dict[str, t.Any] = {
        name: min(value, timers) + max(0.0, value - timers) * factor for name, value in figures.items()
    }
    return dataclasses.replace(measured, **scaled)
