# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `capacity`: raise the load until an objective fails."""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator, Mapping

from ...module_utils.api.known_defects import PLACEMENT
from ...module_utils.api.timers import HEARTBEAT
from ...module_utils.generator.capacity.answer import (
    HOLLOW,
    LIMITED_BY,
    WARREN,
    add_conclusions,
    bracketing_rows,
    inconclusive_sizes,
    is_excused,
    rank_failures,
)
from ...module_utils.generator.capacity.fleets import MIN_FAILED_CALLS
from ...module_utils.generator.capacity.options import FIRST_SIZES, MAX_SIZES, SCENARIO, size_that_fits
from ...module_utils.generator.capacity.search import DIMENSIONS, format_load_size
from ...module_utils.generator.checks.worker_memory import holder
from ...module_utils.generator.workload import GLOBAL, workload
from ...module_utils.judge import blame
from ...module_utils.node.sampler import counters
from ...module_utils.records import limits
from ...module_utils.records.figures import Figure
from ...module_utils.records.measurements.capacity import CapacityResult, Growth, SizeFailure, SizeRow
from ...module_utils.records.measurements.processes import ProcessRow
from ...module_utils.records.measurements.resources import Resources
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.stats.growth import MIN_SIZES, is_telling
from ...module_utils.stats.starvation import is_starved
from ...module_utils.text.units import clock, number, pluralize, quantity, truncate_list
from ..display.blocks import Fact, Table
from ..measure.entries import Entry, fact, main_fact
from ..measure.measures import Measure
from ..measure.processes.cpu_waits import manager_waits, process_waits
from ..measure.processes.process_figures import worker_rows
from ..results.model import Results
from ..settings.model import Settings
from . import timing
from .base import NOTE, Arguments, Lines, Phase, Span
from .folding import FoldInput
from .planned_load import Demand, PlannedLoad, SettingsError
from .step import Step, StepOptions

OVERRUN = 180.0  # seconds allowed beyond the search's time budget, to finish pending calls and stop added nodes
MEMORY_SHARE = 0.8  # the fraction of a real worker's free memory that containers may use
MEGABYTE = 1 << 20
NAMES = {
    "latency_p50": "median latency",
    "scheduler_time": "scheduler time",
    "memory": "manager memory",
    "manager_node_memory": "a manager with its containerd",
    "worker_node_memory": "a worker with its containerd",
    "cpu": "manager CPU",
}
COLUMNS = ("p50 ms", "p99 ms", "Sched. s", "MB", "CPU %")


def _section(document: Results) -> Iterator[Entry]:
    """Yield the report's Capacity section: the result, the growth of each measurement, and one row per load size."""
    search = document["measurements"].capacity
    if not search.summary:
        return
    yield "Capacity"
    yield main_fact("Result", search.summary)
    for text in search.evidence[1:]:
        yield fact("Also at that size", text)
    if search.ended:
        yield Fact("Search ended early", search.ended, "warning", brief=search.ended)
    if commits := _commits_text(search):
        yield main_fact("Raft commits", commits)
    make_fact = main_fact if any(fit.superlinear for fit in search.growth.values()) else fact
    yield make_fact("Faster than linear", _growth_text(search.growth))
    predicted = search.prediction
    if predicted.size is not None:
        kind = "extrapolated" if predicted.extrapolated else "interpolated"
        figures = {
            "memory": predicted.memory,
            "manager_node_memory": predicted.manager_node_memory,
            "worker_node_memory": predicted.worker_node_memory,
            "cpu": predicted.cpu,
        }
        estimates = (
            "; ".join(_estimate_texts(figures))
            or f"unknown, because these figures were measured at fewer than {MIN_SIZES} of the sizes that held"
        )
        yield main_fact(f"At {format_load_size(predicted.size, search.dimension)} ({kind})", estimates)
    rows = tuple(map(_cells, search.sizes))
    yield Table((DIMENSIONS[search.dimension].capitalize(), *COLUMNS, "Outcome"), rows, (9, 8, 8, 9, 6, 7, 0))


def _cells(row: SizeRow) -> tuple[str, ...]:
    figures = (row.latency_p50, row.latency_p99, row.scheduler_time, row.memory, row.cpu)
    return (str(row.size), *map(_text, figures), outcome_text(row))


def held_text(measurements: Measurements) -> str:
    """Format the largest size that held, such as ``891 services``. Empty if there is none."""
    search = measurements.capacity
    return format_load_size(search.holds, search.dimension) if search.holds else ""


def undecided_advice(measurements: Measurements) -> str:
    """Return advice on how to extend a search that ended without finding the capacity."""
    search = measurements.capacity
    if missed := inconclusive_sizes(search.sizes):
        return f"Run again on a new cluster, with -e warren_load_capacity_start={missed[0]}."
    if search.gave_out not in (None, WARREN):
        return "Give the managers, the hollow workers and the generator hosts of their own."
    if search.holds == search.max_size:
        if search.capped_by not in ("", "warren_load_capacity_max"):
            return "Run again with -e warren_load_worker_kind=hollow, whose containers need no memory."
        return f"Run again with a higher warren_load_capacity_max (now {search.max_size})."
    if any(row.recovery and row.failures for row in search.sizes):
        return f"Run again with a warren_load_capacity_start between {search.holds} and {search.fails_at}."
    return f"Run again with a higher warren_load_capacity_budget (now {search.budget:g})."


def _size_errors(name: str, size: int, settings: Settings) -> list[str]:
    """Return an error if the load at the ``size`` of setting ``name`` would be past a limit."""
    dimension, services, nodes = settings["capacity_dimension"], settings["services"], settings.get("nodes", 1)
    load = workload(settings["kinds"], "", size if dimension == "replicas" else settings["replicas"])
    shares = zip(load.kinds, load.shares(size if dimension == "services" else services), strict=True)
    containers = sum(count * kind.containers(size if dimension == "nodes" else nodes) for kind, count in shares)
    cause = f"warren_load_{name}"
    return limits.excess(cause, size, DIMENSIONS[dimension], limits.MAX_SIZE[dimension], "lower it") or limits.excess(
        cause, containers, "containers", limits.MAX_CONTAINERS, "lower it"
    )


class Capacity(Phase[CapacityResult]):
    name = module = judge_as = "capacity"
    title = "Find the capacity"
    result = CapacityResult
    run_settings = (
        *(f"capacity_{name}" for name in ("dimension", "budget", "start", "max", "predict")),
        *("services", "replicas", "latency_rate", "latency_seconds", "latency_methods"),
    )
    beside = "never"
    resume = "never"
    standalone = True
    sections = {"capacity": _section}
    comparable = (
        Measure(
            "capacity-found",
            "Largest size held",
            "1",
            higher_is_better=True,
            primary=True,
            paths=("capacity.holds",),
            row=5,
        ),
    )

    def arguments(self, options: StepOptions) -> Arguments:
        hollow_command = [options["python"], options["simulator"], "hollow-workers", "start"]
        hollow_command += [*options["_flags"]["hollow"], *options["_flags"].get("client", [])]
        generator_sampler = next(sampler for sampler in options["samplers"] if sampler["host"] == options["generator"])
        return {
            "dimension": options["capacity_dimension"],
            "budget": options["capacity_budget"] or None,
            "start": options["capacity_start"] or None,
            "max_size": options["capacity_max"] or None,
            "predict": options["capacity_predict"] or None,
            "max_containers": _container_limit(options),
            "services": options["services"],
            "replicas": options["replicas"],
            "kinds": options["kinds"],
            "image": options["images"][0],
            "rate": options["latency_rate"],
            "seconds": options["latency_seconds"],
            "methods": options["latency_methods"],
            "scale": options["scale"],
            "fail_at": options["fail_at"],
            "objectives": [row for row in options["objectives"] if SCENARIO in row.get("scenarios", [SCENARIO])],
            "clock_factor": timing.clock_factor(options),
            "hollow_workers": options["hollow_pid_file"],
            "hollow_command": hollow_command + (["--ca-file", options["ca_file"]] if options["ca_file"] else []),
            "processes": [process for process in generator_sampler["processes"] if process["kind"] == "manager"],
            "_stop_at_failure": options["owns_cluster"],
        }

    def deadline(self, options: StepOptions) -> float:
        return options["capacity_budget"] + OVERRUN

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        start, max_size = settings["capacity_start"], settings["capacity_max"]
        if settings["capacity_dimension"] == "replicas" and settings["kinds"]:
            raise SettingsError(
                "warren_load_services_file sets the replicas: remove that setting, or choose another "
                "warren_load_capacity_dimension."
            )
        if any(kind.failing for kind in workload(settings["kinds"], "", 1).kinds):
            raise SettingsError(
                "warren_load_services_file has a failing kind, whose records grow with time and not with the size of "
                "the load: remove that kind, or run soak.yml."
            )
        if start and max_size and start > max_size:
            raise SettingsError("warren_load_capacity_start is above warren_load_capacity_max: lower it.")
        for name, size in (("capacity_start", start), ("capacity_max", max_size)):
            if size and (errors := _size_errors(name, size, settings)):
                raise SettingsError(errors[0])
        if settings["capacity_budget"] < 2 * settings["latency_seconds"]:
            min_budget = clock(2 * settings["latency_seconds"])
            raise SettingsError(
                f"warren_load_capacity_budget is too short to measure one size: give at least {min_budget}."
            )

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        # The search chooses the later load sizes while it runs, so only the starting size can be counted.
        demand.add(options["services"], options["containers"])
        demand.per_node += options["per_node"]

    def estimate(self, options: StepOptions) -> Span:
        return min(options["capacity_budget"], 4 * options["latency_seconds"]), options["capacity_budget"]

    def describe(self, options: StepOptions) -> Lines:
        dimension = options["capacity_dimension"]
        asked_max = options["capacity_max"] or MAX_SIZES[dimension]
        fitting_size = size_that_fits(
            _container_limit(options), dimension, options["kinds"], options["services"], options["replicas"]
        )
        max_size = min(asked_max, fitting_size or asked_max)
        default_start = FIRST_SIZES.get(dimension) or options["replicas" if dimension == "replicas" else "services"]
        first_size = min(max_size, options["capacity_start"] or default_start)
        sizes_text = f"from {first_size} up to {format_load_size(max_size, dimension)}{_fixed_load_text(options)}"
        yield "Creates", f"{sizes_text}, until an objective fails"
        yield (
            "Measures",
            f"latency, scheduler, heartbeats and memory for {number(options['latency_seconds'])} s at each size",
        )
        if max_size < asked_max:
            memory = options["memory"]
            yield (
                NOTE,
                f"Memory caps the search at {format_load_size(max_size, dimension)}: containers of "
                f"{options['container_memory']:g} MB each may take {MEMORY_SHARE:.0%} of the {memory['available']} MB "
                f"that are free on {holder(memory)}. To search up to {asked_max}, use "
                "-e warren_load_worker_kind=hollow or workers with more memory."
                + ("" if "share" in memory or options["per_node"] else f" {PLACEMENT.assumption}"),
            )
        fills_workers = options["real_workers"] and dimension in ("services", "replicas")
        if fills_workers and not options["memory"] and not options["capacity_max"]:
            yield (
                NOTE,
                "The workers' free memory is unknown, so the search can exhaust it: set warren_load_capacity_max.",
            )

    def fold(self, run: FoldInput) -> Measurements:
        return add_sampler_readings(run.measurements, run.seen.resources, run.seen.uncertainties)


def _container_limit(options: StepOptions) -> int | None:
    """Return how many containers the search may put on real workers, or None if their memory is unknown.

    A global service counts once, although it has a container on every worker.
    """
    if not (memory := options["memory"]):
        return None
    share = memory.get("workers", 1) if options["per_node"] else memory.get("share", 1.0)
    return int(MEMORY_SHARE * memory["available"] / options["container_memory"] / share) or 1


def _fixed_load_text(options: StepOptions) -> str:
    """Return the words that follow the range of sizes in the plan. They describe what the search does not vary."""
    dimension, services = options["capacity_dimension"], options["services"]
    service_mix = workload(options["kinds"], "", options["replicas"])
    modes = {kind.mode for kind in service_mix.kinds}
    if GLOBAL not in modes:
        suffixes = {"services": f" of {options['replicas']} replicas", "replicas": f" of {services} services"}
        return suffixes.get(dimension, f" with {services} services x {options['replicas']}")
    if dimension == "services":
        return f", {'each' if len(modes) == 1 else 'the global ones'} with a container on every node"
    shares = list(zip(service_mix.kinds, service_mix.shares(services), strict=True))
    per_node = sum(count for kind, count in shares if kind.mode == GLOBAL)
    replicas = sum(count * kind.replicas for kind, count in shares if kind.mode != GLOBAL)
    parts = (
        [f"{pluralize(per_node, 'container')} {'each' if dimension == 'nodes' else 'on each node'}"] if per_node else []
    )
    return " with " + " and ".join(parts + ([pluralize(replicas, "replica")] if replicas else []))


def add_sampler_readings(
    measurements: Measurements, resources: Resources, uncertainties: Mapping[str, float]
) -> Measurements:
    """Add other hosts' memory and CPU readings, and real workers' failed heartbeats, to each size of a search.

    Return only the measurements that changed.
    """
    search = measurements.capacity
    if not search.dimension:
        return Measurements()
    managers, waits = resources.managers, manager_waits(resources, uncertainties).values()
    hollow_waits = process_waits(resources.others, uncertainties).values()
    sizes = [copy.copy(row) for row in search.sizes]
    for row in sizes:
        window = row.started, row.ended
        wait_share = max((wait.mean(window) or 0.0 for wait in hollow_waits), default=0.0)
        failures = [_reattribute_failure(failure, wait_share) for failure in row.failures]
        has_late_heartbeats = any(failure.cause == "heartbeats" and failure.of == WARREN for failure in failures)
        if row.memory is None:
            row.memory = _peak_memory(managers, window)
            if search.memory_limit and row.memory and row.memory >= search.memory_limit:
                text = (
                    f"Manager memory was {quantity(row.memory, 'MB')} (limit < {quantity(search.memory_limit, 'MB')})"
                )
                failures.append(SizeFailure(cause="memory", of=WARREN, evidence=text))
        _add_node_memory(row, resources)
        if row.cpu is None:
            row.cpu = _highest(
                100 * rate for rate in _rates_within((manager.counters.cpu for manager in managers), window)
            )
        if row.cpu_wait is None:
            row.cpu_wait = _highest(
                min(100.0, 100 * share) for wait in waits if (share := wait.mean(window)) is not None
            )
        rate = sum(_rates_within((manager.counters.commits for manager in managers), window))
        time_share = sum(_rates_within((manager.counters.commit_time for manager in managers), window))
        if rate and time_share:
            row.commit_rate, row.commit_time = round(rate, 2), round(1e3 * time_share / rate, 2)
        row.failures = failures if has_late_heartbeats else failures + _failed_heartbeats(resources, window)
    changed = Measurements(capacity=add_conclusions(search | CapacityResult(sizes=sizes)))
    if usage := measurements.resources:
        note = Figure(unjudged="the peak includes sizes that failed; the capacity search judges each size separately")
        changed.resources = usage | Resources()
        if usage.manager_rss_max:
            changed.resources.manager_rss_max = usage.manager_rss_max | note
        if usage.worker_rss_max:
            changed.resources.worker_rss_max = usage.worker_rss_max | note
    return changed


def _add_node_memory(row: SizeRow, resources: Resources) -> None:
    window = row.started, row.ended
    if memory := _node_memory(resources.managers, resources, window):
        row.manager_node_memory = memory
    if memory := _node_memory(resources.workers, resources, window):
        row.worker_node_memory = memory
    if any(row.started < (node.unpacked_at or 0.0) for node in resources.nodes):
        row.unpacking = True


def _highest(values: Iterable[float]) -> float | None:
    return max((round(value, 2) for value in values), default=None)


def _failed_heartbeats(resources: Resources, window: tuple[float, float]) -> list[SizeFailure]:
    """Return a failure if the real workers logged enough errors for heartbeats that they sent in ``window``."""
    # A late heartbeat is logged when its deadline passes, so the first errors belong to the time before the window.
    sent_within = window[0] + min(HEARTBEAT, (window[1] - window[0]) / 2), window[1]
    errors_by_worker = {}
    for worker in worker_rows(resources):
        start, end = sent_within
        totals = next(iter(counters.decode(worker.counters.heartbeats_failed)), [])
        before, after = (
            max((total for read_at, total in totals if read_at <= moment), default=0) for moment in (start, end)
        )
        if after > before:
            errors_by_worker[worker.name] = int(after - before)
    if (count := sum(errors_by_worker.values())) < MIN_FAILED_CALLS:
        return []
    evidence = f"{truncate_list(list(errors_by_worker), 2)} logged {pluralize(count, 'late or failed heartbeat')}"
    return [SizeFailure(cause="heartbeats", of=WARREN, evidence=evidence)]


def _rates_within(encoded: Iterable[str], window: tuple[float, float]) -> Iterator[float]:
    """Yield how much each of some counters rose per second in ``window``."""
    return (rate for points in counters.within(encoded, window) if (rate := counters.rate(points)) is not None)


def _peak_memory(rows: Iterable[ProcessRow], window: tuple[float, float]) -> float | None:
    readings = counters.within((row.counters.rss for row in rows), window)
    return _highest(value / MEGABYTE for points in readings for _at, value in points)


def _node_memory(nodes: Iterable[ProcessRow], resources: Resources, window: tuple[float, float]) -> float | None:
    """Return the largest sum of the peaks of a node and of its embedded containerd."""
    by_node = {row.node: row for row in resources.containerds}
    pairs = (
        [_peak_memory([row], window) for row in (node, by_node[node.name])] for node in nodes if node.name in by_node
    )
    return _highest(own + containerd for own, containerd in pairs if own and containerd)


def _reattribute_failure(failure: SizeFailure, wait_share: float) -> SizeFailure:
    """Attribute a worker failure to the hollow (simulated) workers instead of Warren, if they were starved of CPU.

    ``wait_share`` is the fraction of the time that the hollow workers waited for a CPU.
    """
    if not (is_starved(wait_share, unfinished=True) and is_excused(failure, blame.Fact.HOLLOW_STARVED)):
        return failure
    evidence = f"{failure.evidence}, while hollow workers waited {min(1.0, wait_share):.0%} of the time for a CPU"
    return SizeFailure(cause=failure.cause, of=HOLLOW, evidence=evidence)


def outcome_text(row: SizeRow) -> str:
    """Return the table cell that says whether the cluster sustained a load size, e.g. "holds" or "fails: memory"."""
    if not row.failures:
        return "recovered" if row.recovery else "holds"
    failure = rank_failures(row)[0]
    outcome = "not recovered" if row.recovery else "inconclusive" if row.after_overload else "fails"
    return f"{outcome}: {LIMITED_BY.get(failure.of, failure.cause)}"


def exponent_text(exponent: Figure) -> str:
    """Format a growth exponent with its interval: ``size^1.9 (1.7 to 2.1)``."""
    return f"size^{_text(exponent.value)} ({_interval_text(exponent)})"


def _commits_text(search: CapacityResult) -> str:
    """Format the Raft commits at the two sizes that bracket the capacity. Heartbeats and placements wait for them."""
    return "; ".join(
        f"{number(row.commit_rate)}/s, {_text(row.commit_time)} ms each, at "
        + format_load_size(row.size, search.dimension)
        for row in bracketing_rows(search.sizes)
        if row and row.commit_rate
    )


def _growth_text(growth: Mapping[str, Growth]) -> str:
    if not growth:
        return f"unknown, because fewer than {MIN_SIZES} sizes held"
    clauses = [f"{NAMES[name]}, as {exponent_text(fit.exponent)}" for name, fit in growth.items() if fit.superlinear]
    return "; ".join(clauses) or "nothing that the data shows"


def _estimate_texts(estimates: Mapping[str, Figure]) -> Iterator[str]:
    for name, figure in estimates.items():
        if figure.value is not None and is_telling(figure.low, figure.high):
            yield f"{NAMES[name]} {quantity(figure.value, figure.unit)} ({_interval_text(figure)})"
        elif figure:
            yield f"{NAMES[name]}: cannot tell from the sizes that held"


def _interval_text(figure: Figure) -> str:
    return f"{_text(figure.low)} to {_text(figure.high)}"


def _text(value: float | None) -> str:
    return "–" if value is None else number(value)
