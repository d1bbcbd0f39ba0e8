# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `await`: wait until all containers are running."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from ...module_utils.api.timers import SCHEDULER_TICK
from ...module_utils.records.measurement import read
from ...module_utils.records.measurements.services import AwaitResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.text.units import number, pluralize, truncate_list
from ..display.blocks import Note, Table
from ..display.columns import clean
from ..measure.containers import probe_figures
from ..measure.entries import Entry, fact, main_fact
from ..measure.measures import Measure
from ..results.model import Results
from ..settings.model import Settings
from . import probe_services, timing
from .base import NOTE, Arguments, Lines, Phase, Span
from .create import Create
from .folding import FoldInput
from .planned_load import PlannedLoad, ServiceBatch
from .step import Step, StepOptions

MAX_TICKS_SHOWN = 20  # the maximum number of scheduler ticks in the report's table
ASK_AFTER = 15  # if no container is running after this many seconds, inspect containerd on the workers


def is_scheduler_test(phases: Iterable[Mapping[str, object]]) -> bool:
    """Return whether the run's only steps are a create and an await, which makes it a test of the scheduler."""
    names = [str(phase.get("name")) for phase in phases]
    return names[names.index("create") :][:3] == ["create", "await", "cleanup"] if "create" in names else False


def _scheduler_section(document: Results) -> Iterator[Entry]:
    """Yield the report section that shows how each scheduler tick handled a burst of newly created services.

    It corresponds to "Test Scheduler Performance" in Warren's load testing guide.
    """
    measurements = document["measurements"]
    create, waited = measurements.create, measurements.await_
    scheduler, ticks = waited.scheduler, waited.scheduler.ticks
    if not is_scheduler_test(document["run"].get("phases") or []) or ticks is None:
        return
    yield "Scheduler Burst"
    services, concurrency = create.services, create.concurrency
    create_seconds = create.duration
    if services and concurrency:
        duration_text = f", took {number(create_seconds)}s" if create_seconds else ""
        yield fact("Burst", f"{pluralize(services, 'create')}, {concurrency} at a time{duration_text}")
    expected, unscheduled = read(waited.expected), read(waited.unscheduled)
    if duration := read(scheduler.duration):
        scheduled = number(expected.value - unscheduled.value) if expected and unscheduled else "?"
        text = f"{scheduled} of {expected} containers after {duration}s"
        yield main_fact("Scheduled", f"{text}, in {pluralize(ticks, 'scheduler tick')}")
    if rate := read(scheduler.rate):
        yield main_fact("Scheduling Rate", f"{rate} containers/min")
    if placement := waited.placement:
        ready_nodes = waited.nodes_ready
        ready_text = f" (of {pluralize(ready_nodes, 'ready node')})" if ready_nodes else ""
        yield fact("Placement", ("all on " if len(placement) == 1 else "") + _format_placement(placement) + ready_text)
    rows = scheduler.rows
    if not rows:
        return
    cells = tuple(
        (
            str(tick_number),
            f"{read(row.t):.1f}s",
            f"{read(row.duration)}s",
            *map(str, (row.services, row.containers, row.running)),
            _format_placement(row.nodes, max_nodes=1),
        )
        for tick_number, row in enumerate(rows[:MAX_TICKS_SHOWN], 1)
    )
    yield Table(("Tick", "Began", "Took", "Services", "Containers", "Running", "On"), cells, (4, 8, 8, 9, 11, 8, 0))
    if ticks > MAX_TICKS_SHOWN:
        yield Note(f"  and {ticks - MAX_TICKS_SHOWN} more ticks, see results.json", "dim")


def _format_placement(placement: Mapping[str, int], max_nodes: int = 3) -> str:
    """Format container counts by node, fullest first: ``worker-1 480, worker-2 20 and 3 more``.

    If there is only one node, return just its name.
    """
    names = sorted(placement, key=lambda name: (-placement[name], name))
    if len(names) == 1:
        return clean(names[0])
    return truncate_list([f"{clean(name)} {placement[name]}" for name in names], max_nodes)


class Await(Phase[AwaitResult]):
    name = "await"
    module = "await_containers"
    title = "Wait until all containers run"
    result = AwaitResult
    settings = ("await_deadline", "probe_services")
    beside = "never"
    probes = "last resort"
    needs_services = awaits_containers = changes_load = merged = True
    sections = {"scheduler": _scheduler_section}
    # Runs are compared by the time that the scheduler spent placing containers.
    # Scheduling latency is too noisy to compare, because it includes a random wait for the scheduler's next tick.
    comparable = (
        Measure("scheduling-work", "Time to place", "s", tail=True, paths=("await.scheduler.placing",), row=90),
    )
    begins = (Create.name, "last_acknowledged")

    def gave_up(self, measurements: AwaitResult) -> bool:
        return measurements.settled is False

    def arguments(self, options: StepOptions) -> Arguments:
        return {
            "first": options["step"]["first"],
            "ask_after": ASK_AFTER if options["container_hosts"] else None,
            "_hollow_workers": options["hollow_pid_file"],
            "_pulls_images": options["real_workers"],
            "_give_up": options["give_up"],
            "clock_factor": timing.clock_factor(options),
            **probe_services.arguments(options, spread=False),
        }

    def deadline(self, options: StepOptions) -> float:
        return options["await_deadline"]

    def covers(self, load: PlannedLoad) -> list[ServiceBatch]:
        return load.batches[load.awaited :] or load.batches

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        step["first"] = self.covers(load)[0].first
        # Merge this step's results into the totals only if its services are new, so no container is counted twice.
        step["merged"] = load.awaited < len(load.batches)
        load.awaited = len(load.batches)

    def steady_since(self, measurements: AwaitResult) -> float | None:
        return measurements.last_running if measurements.settled else None

    def estimate(self, options: StepOptions) -> Span:
        fixed_seconds = timing.MAX_START_SECONDS / timing.speed_up(options)
        past_estimate = timing.estimate_from_history(options, self.name, fixed_seconds)
        low, high = timing.estimate_startup(options, options["containers"], past_estimate)
        # The first probe service waits for the next scheduler tick, and the second for a whole one.
        tick = probe_services.count(options, spread=False) * SCHEDULER_TICK / timing.speed_up(options)
        return low + tick, high + 2 * tick

    def samples(self, options: StepOptions) -> int:
        return options["containers"]

    def describe(self, options: StepOptions) -> Lines:
        # A run that only creates services and waits for their containers is a test of the scheduler.
        if options["phases"] == [Create.name, self.name]:
            yield from _describe_burst(options)
        yield from probe_services.describe(options, spread=False)

    def fold(self, run: FoldInput) -> Measurements:
        measured, probes = run.measurements.await_, probe_figures.probe_metrics(run.of_all_steps())
        is_burst = [step["phase"] for step in run.steps] == [Create.name, self.name]
        if not (measured and probes):
            return Measurements()
        return Measurements(await_=probe_figures.with_overall_latency(measured, probes, with_burst=is_burst))


def _describe_burst(options: StepOptions) -> Lines:
    yield (
        "Measures",
        "each container's time until it is scheduled (by the leader's clock, grouped by scheduler tick) and until it "
        "is seen running",
    )
    if options["create_concurrency"] < options["services"]:
        yield (
            NOTE,
            f"Creates are sent {options['create_concurrency']} at a time, not all {options['services']} at once: "
            "raise warren_load_create_concurrency for a steeper burst.",
        )
