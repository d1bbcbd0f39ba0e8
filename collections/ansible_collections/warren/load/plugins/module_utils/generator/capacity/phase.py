# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Grow one dimension of the load until an objective fails, then bisect the limit."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t
from pathlib import Path

from ...api.errors import WarrenError
from ...records.events import Excused, SizeTried
from ...records.measurements.capacity import CapacityResult, NextStep, SignRow, SizeRow
from ...records.record import NULL
from ...records.run_names import owning_run, run_id_of_claim
from ...stats.growth import MIN_SIZES
from ...text.units import truncate_list
from ..polling.observing import Observer, foreign_service_names, ready_workers
from ..polling.retries import Retries
from ..workload import GLOBAL, workload
from .answer import (
    add_conclusions,
    bracketing_rows,
    following_size,
    mark_overloads,
    out_of_budget,
    rank_failures,
    searched_target,
    why_hopeless,
)
from .fleets import WorkerProcesses
from .options import Options
from .room import next_step
from .search import DOUBLE, GROWTH, format_load_size, format_spread, sizes_after_doubling
from .sized_load import LeftoversError, LoadSize, SizedLoad
from .trial import TrialRunner
from .vitals import ResourceMonitor

if t.TYPE_CHECKING:
    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter


READINGS_PER_WINDOW = 20  # number of times that memory and CPU use are sampled in each measurement window


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> CapacityResult:
    """Run the search and return the ``capacity`` module's measurements.

    The services of the last load size that was tried are left for the cleanup phase to remove, and so are the
    added nodes that have containers of them.
    """
    started, observer, retries = time.monotonic(), Observer(cluster), Retries(reporter)
    nodes = len(ready_workers(await retries(observer.nodes)))
    services = await retries(observer.services)
    other_services = [name for name in foreign_service_names(services) if not run_id_of_claim(name)]
    other_services += [
        service.name
        for service in services
        if service.mode == GLOBAL and owning_run(service.name) not in (None, options.run_id)
    ]
    if options.dimension == "nodes" and other_services:
        raise ValueError(
            f"dimension: Warren could move the containers of {truncate_list(other_services)} to the added hollow "
            "nodes, where they would not run; use a cluster without other services, or choose another dimension"
        )
    stats_file = Path(options.hollow_workers).with_name("stats.json") if options.hollow_workers else None
    fleets = WorkerProcesses(stats_file, options.hollow_command, options.run_id, reporter.work_dir)
    load = SizedLoad(cluster, options, fleets, nodes)
    trials = TrialRunner(
        cluster, options, load, fleets, ResourceMonitor(options.processes, options.seconds / READINGS_PER_WINDOW)
    )
    search = _Search(options, load, trials, reporter)
    try:
        early_end_reason = await search.run()
    except LeftoversError as error:
        early_end_reason = str(error)
    finally:
        # Removing the added nodes may make Warren replace containers, so later container changes are not failures.
        if fleets.added:
            reporter.event(Excused(since=time.time(), until=None))
        with contextlib.suppress(WarrenError):  # the cleanup phase removes any remaining node records
            await load.resize_fleets(0)
    if reporter.stopped():
        reporter.end_early()
    record = search.so_far() | CapacityResult(
        dimension=options.dimension,
        budget=options.budget,
        predict=options.predict,
        seconds=options.seconds,
        ended=early_end_reason,
        memory_limit=trials.memory_limit,
        capped_by=options.capped_by,
        replies=trials.replies or NULL,
        duration=time.monotonic() - started,
    )
    answer = add_conclusions(record)
    reporter.progress(1, 1, "", answer.summary, now=True)
    return answer


class _Search:
    def __init__(self, options: Options, load: SizedLoad, trials: TrialRunner, reporter: Reporter) -> None:
        self.rows: list[SizeRow] = []
        self._options = options
        self._load = load
        self._trials = trials
        self._reporter = reporter
        self._min_size = max(1, load.nodes) if options.dimension == "nodes" else 1
        self._max_size = max(self._min_size, options.largest_size)
        self._deadline = time.monotonic() + options.budget

    def so_far(self) -> CapacityResult:
        return CapacityResult(
            min_size=self._min_size, max_size=self._max_size, required_sizes=self._objective_sizes(), sizes=self.rows
        )

    async def run(self) -> str:
        """Test load sizes until the search is done. Return the reason if it ended early, else an empty string."""
        options = self._options
        size: int | None = max(self._min_size, options.first_size)
        while size is not None:
            held_row, _failed = bracketing_rows(self.rows)
            if held_row and self.rows[-1].failures:
                if (row := await self._try_size(held_row.size, recovery=True)) is None:
                    return self._reporter.stopped() or out_of_budget(options.budget)
                if row.failures:
                    size_text = format_load_size(held_row.size, options.dimension)
                    evidence = rank_failures(row)[0].evidence
                    return f"after the failure it went back to {size_text}, which no longer held. This time, {evidence}"
            if (row := await self._try_size(size, recovery=False)) is None:
                return self._reporter.stopped() or out_of_budget(options.budget)
            if reason := why_hopeless(self.rows):
                return reason
            if row.failures and options.stop_at_failure:
                break
            size = following_size(self.so_far())
        return ""

    async def _try_size(self, size: int, *, recovery: bool) -> SizeRow | None:
        """Test one size and return its result row, or None if time ran out or the phase was stopped."""
        options, began = self._options, time.monotonic()
        if self._deadline - began < options.seconds or self._reporter.stopped():
            return None
        shape = self._shape(size)
        counts = self._counts(shape)
        step = f"{self._reporter.step}-{len(self.rows) + 1}"
        part = self._reporter.part(step, self._label(size, recovery, counts), self._deadline - began)
        measured = await self._trials.run(shape, part, recovery=recovery)
        if part.stopped():
            return None
        row = SizeRow(
            size=size,
            recovery=recovery,
            services=shape.services,
            containers=counts["containers"],
            nodes=shape.nodes,
            per_node=counts["per_node"],
            started=measured.started,
            ended=measured.ended,
            failures=measured.failures,
        )
        row.update(measured)
        self.rows.append(row)
        row.duration, row.rate, row.next_step = time.monotonic() - began, shape.rate, self._next_step(size)
        row.signs = [
            SignRow(name=sign.name, used=sign.used and round(sign.used, 3), allowed=sign.allowed)
            for sign in self._trials.signs
        ]
        event = SizeTried(size=size)
        event.update(row)
        self._reporter.event(event)
        return row

    def _next_step(self, size: int) -> NextStep:
        """Return how far the search may grow from ``size``, which it has just tried."""
        if any(row.failures for row in self.rows):
            return NextStep(factor=None, limited_by="failure")
        if size >= self._max_size:
            return NextStep(factor=None, limited_by="max-size")
        step = next_step(self._trials.signs)
        if step.factor == DOUBLE and len(self.rows) + sizes_after_doubling(size, self._max_size) < MIN_SIZES:
            return NextStep(factor=GROWTH, limited_by="growth-curves")
        return step

    def _shape(self, size: int) -> LoadSize:
        options = self._options
        base = LoadSize(options.services, options.replicas, self._load.nodes, options.rate)
        return dataclasses.replace(base, **{options.dimension: size})

    def _counts(self, shape: LoadSize) -> dict[str, int]:
        service_mix = workload(self._options.kinds, self._options.image, shape.replicas)
        shares = list(zip(service_mix.kinds, service_mix.shares(shape.services), strict=True))
        return {
            "services": shape.services,
            "containers": sum(count * kind.containers(shape.nodes) for kind, count in shares),
            "nodes": shape.nodes,
            "per_node": sum(count for kind, count in shares if kind.mode == GLOBAL),
        }

    def _label(self, size: int, recovery: bool, counts: dict[str, int]) -> str:
        held_row, failed_row = bracketing_rows(mark_overloads(self.rows))
        bounds = [f"{word} {row.size}" for word, row in (("holds", held_row), ("fails at", failed_row)) if row]
        text = f"{'back at ' if recovery else ''}{format_load_size(size, self._options.dimension)}"
        text += format_spread(self._options.dimension, counts["nodes"], counts["per_node"], counts["containers"])
        return f"{text} ({', '.join(bounds)}): " if bounds else f"{text}: "

    def _objective_sizes(self) -> list[int]:
        """Return the load sizes that appear as limits in the objectives, such as a required number of nodes."""
        options = self._options
        has_global = any(kind.mode == GLOBAL for kind in workload(options.kinds, options.image, 1).kinds)
        target = searched_target(options.dimension, has_global=has_global)
        if target is None:
            return []
        limits = [
            limit
            for row in options.objective_rows()
            if row.path == f"capacity.{target}"
            for limit in row.limits_at(options.scale).values()
            if not isinstance(limit, str)
        ]
        return [self._smallest_size_with(limit, target) for limit in limits]

    def _smallest_size_with(self, count: float, target: str) -> int:
        """Return the smallest size that has ``count`` nodes, services or containers, or else one beyond the largest."""
        low, high = 1, self._max_size + 1
        while low < high:
            middle = (low + high) // 2
            low, high = (low, middle) if self._counts(self._shape(middle))[target] >= count else (middle + 1, high)
        return low
