# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turn the measurements of a run into sections of facts and tables."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator, Sequence

from ...module_utils.judge.model import Judgement
from ...module_utils.records.figures import Figure, Spread
from ...module_utils.records.measurement import read, tail_of, value_of
from ...module_utils.records.measurements.calls import LatencyResult, MethodCalls, ProbeServices
from ...module_utils.records.measurements.processes import PeakPhase, ProcessRow
from ...module_utils.records.measurements.resources import Cost
from ...module_utils.records.measurements.services import AwaitResult, CleanupResult, CreateResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.shapes import load
from ...module_utils.text.units import number, pluralize, quantity
from ..display.blocks import Fact, Note, Section, Table
from ..display.wording import rate_text
from ..measure.containers import rollouts
from ..measure.containers.kill_steps import kills
from ..measure.entries import Entry, fact, main_fact, percentiles
from ..measure.processes import raft_times
from ..measure.rounds import in_rounds
from ..phases import PHASES, standalone_phase
from ..phases.await_containers import is_scheduler_test
from ..profiles.profile_lines import cost, pages_text, summary
from ..results.model import Results, program_of
from . import known_defects, nodes
from .wording import audit_text, build_text, containerd_text, objective_caveats, seconds_text

# The metrics that are shown for a built-in step. A custom step shows all of its metrics.
STEP_FIGURES = ("created", "running", "deleted", "duration")


def sections(document: Results) -> tuple[Section, ...]:
    """Return the report sections for which the run has data."""
    sources: dict[str, Callable[[Results], Iterator[Entry]]] = {"configuration": _configuration}
    if standalone := standalone_phase(document):  # a phase that varies the load itself supplies its own sections
        sources |= {**standalone.sections, "cost": _process_costs, "steps": _steps}
    else:
        sources |= {"results": _results, "cost": _process_costs, "nodes": nodes.section, "steps": _steps}
        sources |= {name: source for phase in PHASES.values() for name, source in phase.sections.items()}
        sources["memory"] = _memory
    sources |= {"disks": _disks, "rpcs": _rpcs, "profiles": _profiles, "defects": known_defects.section}
    return tuple(
        Section(
            name,
            str(entries[0]),
            tuple(entry for entry in entries if isinstance(entry, Fact)),
            tuple(entry for entry in entries if isinstance(entry, Table)),
            tuple(entry for entry in entries if isinstance(entry, Note)),
        )
        for name, source in sources.items()
        if (entries := list(source(document)))
    )


def load_started(document: Results) -> bool:
    return bool(document.get("plan") or PHASES.keys() & document["measurements"].keys())


def _creation_rate(create: CreateResult) -> str:
    """Format the rate that is judged. If it is that of the probe services, add the rate from the progress output."""
    burst_rate, judged_rate = create.rate.value, create.overall_rate.value
    if burst_rate is None:
        return "not measured"
    if judged_rate is not None and number(judged_rate) != number(burst_rate):
        return f"{number(judged_rate)} services/s under load ({number(burst_rate)}/s in the first burst)"
    return f"{number(burst_rate)} services/s" + (", as capped" if create.rate.capped else "")


def _failed_creations(create: CreateResult) -> Iterator[Entry]:
    """Count failed creations as the objective does. Add a breakdown if the progress output missed some."""
    failed, unanswered, probes = create.failed, create.ambiguous, create.probes_failed
    in_burst = (failed or 0) + (unanswered or 0)
    yield main_fact("Failed Creations", "not measured" if failed is None else in_burst + (probes or 0))
    if probes:
        yield main_fact("Of Those", f"{probes} under load, {in_burst or 'none'} in the first burst")
    elif unanswered:
        yield main_fact("Of Those", f"{unanswered} without an answer")


def _configuration(document: Results) -> Iterator[Entry]:
    run, measured = document["run"], document["measurements"]
    created = None if measured.create.created is None else measured.create.created + (measured.create.found or 0)
    yield "Test Configuration"
    if run.get("scenario") not in (None, "load"):
        yield main_fact("Scenario", run["scenario"])
    if "simulator" not in run["marks"]:
        yield main_fact("Build", build_text(program_of(document)))
    if containerd := containerd_text(document["environment"]):
        yield main_fact("Containerd", containerd)
    if hybrids := document["environment"].get("hybrid_nodes"):
        yield main_fact("Hybrid Nodes", f"{hybrids}, whose worker counts as part of its manager")
    if standalone_phase(document):
        return
    yield main_fact("Scale", run.get("scale", "custom"))
    # Scripts parse the lines that Warren's guide defines, so any qualification goes on a separate line.
    yield main_fact("Services Created", "none" if created is None else created)
    replicas = f"{run.get('replicas', '?')}{' on average' if run.get('per_node') else ''}"
    yield main_fact("Replicas per Service", "1 on each node" if nodes.only_global(document) else replicas)
    tasks = run.get("containers", "?")
    yield main_fact("Total Tasks", tasks)
    planned = run.get("services") or 0
    if (surplus := (created or 0) - planned) < 0 or (surplus and in_rounds(measured)):
        label = "Planned for Each Round" if surplus > 0 else "Planned"
        yield main_fact(label, f"{pluralize(planned, 'service')}, {tasks} tasks")
    yield main_fact("Profiling", "true" if run.get("profiling") else "false")


def _results(document: Results) -> Iterator[Entry]:
    run = document["run"]
    measured = document["measurements"]
    yield "Results"
    duration = "unknown" if run.get("duration") is None else f"{run['duration']:.0f}s"
    yield main_fact("Total Duration", duration)
    if not load_started(document):
        yield main_fact("Load", "never started")
    create, awaited = measured.create, measured.await_
    yield main_fact("Service Creation Rate", _creation_rate(create))
    yield from _failed_creations(create)
    probes = measured.latency.probes or awaited.probes
    if probes:
        yield _probe_services(probes)
    create_times = create.response_time if create.rate_planned else create.service_time
    yield from percentiles("Create Latency", create_times, "p50 p95 p99 max")
    yield from _containers_running(measured)
    if probes and not is_scheduler_test(run["phases"]):
        yield from percentiles("Scheduling Latency", awaited.overall_scheduling_latency)
        yield from _burst_placed(awaited)
    else:
        yield from percentiles("Scheduling Latency", awaited.scheduling_latency)
    yield from _create_to_running(awaited)
    yield from _start_time_breakdown(document)
    yield from _polling(document)
    yield from _latency(measured.latency)
    yield from _measured_calls(measured.latency)
    yield from _cost_per_call(measured.cost)
    yield from _warm_up(measured.latency)
    yield fact("Generator", audit_text(document))
    yield from _cleanup(measured.cleanup)


def _probe_services(probes: ProbeServices) -> Fact:
    text = f"{probes.sent}, {probes.failed} failed, {probes.unplaced} never placed"
    if period := probes.scheduler_period.value:
        text += f", scheduler period {number(period)}s"
    return fact("Probe Services", text)


def _containers_running(measured: Measurements) -> Iterator[Entry]:
    expected, running = measured.await_.expected, measured.await_.running
    if expected is None or running is None:
        return
    first_sent, last_running = measured.create.first_sent, measured.await_.last_running
    text = f"{running} of {expected}"
    if running < expected:  # some containers never started, so report how long the run waited for them
        if waited := measured.await_.duration:
            text += f" in the end, after {number(waited)}s of waiting"
    elif first_sent and last_running:
        text += f" after {number(last_running - first_sent)}s"
    yield fact("Containers Running", text)


def _burst_placed(awaited: AwaitResult) -> Iterator[Entry]:
    placement_rate = awaited.scheduler.rate.value
    if not placement_rate:
        return
    if took := read(awaited.scheduler.duration):
        yield fact("Burst Placed", f"{number(placement_rate / 60)} containers/s, in {took}s from the first create")


def _create_to_running(awaited: AwaitResult) -> Iterator[Entry]:
    """Yield the percentiles of the containers' start times, with the resolution of the polls in the title."""
    title = "Create to Running"
    resolution = awaited.create_to_running_resolution.value
    if resolution is not None:
        title += f", to within {number(resolution)}s"
    worst_resolution = awaited.create_to_running_resolution_max.value
    if resolution and worst_resolution and worst_resolution > 1.5 * resolution:
        title += f" (some {number(worst_resolution)}s)"
    yield from percentiles(title, awaited.create_to_running)


def _polling(document: Results) -> Iterator[Entry]:
    """Yield how often the run polled for running containers, and what that cost."""
    measured = document["measurements"]
    polls, share = measured.await_.polls, measured.await_.poll_share
    if polls is None or share is None:
        return
    text = f"{polls} polls" if polls != 1 else "1 poll"
    if polls > 1:
        text += f", {number(share)}% of the time"
    cpu_seconds = None if "simulator" in document["run"]["marks"] else measured.await_.poll_cpu_estimate
    if cpu_seconds is not None:  # the CPU cost is only a rough estimate, so show one significant digit
        text += f", about {float(format(1e3 * cpu_seconds, '.1g')):g}ms CPU of the managers"
    if early_polls := measured.create.polls:
        text += f"; {early_polls} more while services were created"
    yield fact("Polling", text)


def _measured_calls(latency: LatencyResult) -> Iterator[Entry]:
    """Yield how many calls the latency step timed, how they were sent, and how many failed."""
    calls = latency.calls
    if calls is None:
        return
    planned = latency.rate_planned
    text = f"{calls} {rate_text(latency.arrivals, planned)}" if planned else f"{calls}, {latency.concurrency} at a time"
    if latency.error_count is not None:
        text += f", {latency.error_count} errors"
    if unsent := latency.unsent:
        text += f", {unsent} unsent"
    tail = tail_of(latency.send_lag)
    lag = value_of(latency.send_lag.statistics.get(tail))
    if lag is not None:
        text += f", send lag {tail} {number(lag)}ms"
    yield fact("Measured Calls", text)


def _warm_up(latency: LatencyResult) -> Iterator[Entry]:
    if (calls := latency.warm_up.calls) and (seconds := latency.warm_up.seconds) is not None:
        yield fact("Warm-Up", f"{calls} calls in {number(seconds)}s, not counted")


def _cleanup(cleanup: CleanupResult) -> Iterator[Entry]:
    """Yield what became of the containers' records, and how long the cleanup took."""
    purged = cleanup.containers_purged
    if purged is None:
        return
    leftovers = (cleanup.containers_left or 0) + (cleanup.services_left or 0)
    seconds = cleanup.duration
    by_warren = cleanup.containers_removed_by_warren
    by_warren_text = f", {by_warren} removed by Warren" if by_warren else ""
    discarded = cleanup.containers_discarded
    if discarded is None:
        text = f"{purged} records purged{by_warren_text}, {leftovers} left"
    else:
        text = f"{discarded} records discarded with the cluster{by_warren_text}"
    if seconds:
        text += f", {number(seconds)}s"
    yield fact("Cleanup", text)


def _cost_per_call(costs: Cost) -> Iterator[Entry]:
    """Yield the managers' CPU time and allocations per measured call, unless both are unknown."""
    cpu, allocated = costs.cpu_per_call.value, costs.allocated_per_call.value
    if cpu is None and allocated is None:
        return
    parts = (
        "CPU unknown" if cpu is None else f"{number(cpu)}ms CPU",
        "allocations unknown" if allocated is None else f"{number(allocated)}KB allocated",
    )
    yield fact("Cost per Call", f"{', '.join(parts)} (with background work)")


def _start_time_breakdown(document: Results) -> Iterator[Entry]:
    """Yield a one-line breakdown of a container's mean start time. report.md has every stage."""
    steps = {row["step"]: row for row in document.get("anatomy") or []}
    measured = document["measurements"]
    scheduling = measured.await_.scheduling_latency.mean.value
    if not steps or steps["assignment"]["high"] is None or scheduling is None:
        return
    parts = [f"create {seconds_text(steps['commit']['low'], steps['commit']['high'])}"]
    parts.append(f"scheduler {seconds_text(scheduling, scheduling)}")
    total = measured.await_.create_to_running.mean.value
    if steps["heartbeat"]["high"] is not None and total is not None:
        worker_time = max(0.0, total - scheduling)
        parts.append(f"worker {seconds_text(max(0.0, worker_time - (steps['look']['timer'] or 0.0)), worker_time)}")
    yield fact("Where the Time Goes", ", ".join(parts))


def _latency(latency: LatencyResult) -> Iterator[Entry]:
    """Yield the latency percentiles of all calls, and of each method if there are several.

    A closed loop has no planned send times, so it reports service times instead of response times.
    """
    closed_loop = latency.rate_planned is None
    methods = latency.methods if len(latency.methods) > 1 else []
    title = f"API Latency ({'all calls' if methods else latency.method}{', closed loop' if closed_loop else ''})"
    lines: list[tuple[str, LatencyResult | MethodCalls]] = [(title, latency)]
    lines += [(f"  {row.method}", row) for row in methods]
    for name, calls in lines:
        yield from percentiles(name, calls.service_time if closed_loop else calls.response_time, "p50 p95 p99 max")


def _steps(document: Results) -> Iterator[Entry]:
    """Yield the main metrics of each step of the scenario.

    The report's Results section lacks this detail: it sums all create steps and shows only the last step's latency.
    """
    shown_apart = rollouts.rollouts(document["measurements"]) | kills(document["measurements"])
    steps = {key: step for key, step in document["measurements"].steps.items() if key not in shown_apart}
    if steps:
        yield "Steps"
    for key, step in steps.items():  # a user's step can have any keys
        calls = planned if isinstance(planned := step.get("planned"), dict) and planned else step
        if "response_time" in calls and isinstance(calls.get("method"), str):
            yield from percentiles(key, load(Spread, calls["response_time"]), "p50 p95 p99 max")
            continue
        figures = (
            STEP_FIGURES if any(isinstance(value, list) or name == "causes" for name, value in step.items()) else step
        )
        texts = (
            f"{name} {quantity(figure.value, 's' if name == 'duration' else figure.unit or '1')}"
            for name in figures
            if (figure := read(step.get(name)))
        )
        yield fact(key, ", ".join(texts))


def _process_costs(document: Results) -> Iterator[Entry]:
    """Yield a line with the cost of the manager that used the most CPU, and likewise for the other kinds of process."""
    lines, resources = [], document["measurements"].resources
    for kind, rows in (
        ("Manager", resources.managers),
        ("Worker", resources.workers),
        ("Containerd", resources.containerds),
    ):
        row = max(rows, key=lambda row: row.cpu_share.value or 0.0, default=ProcessRow())
        log_kb = row.log.size.value or 0.0
        costs = (
            ("CPU ", row.cpu_share.value, "%"),
            ("written ", row.disk.written.value or None, "MB"),  # a file system in memory counts no writes
            ("folder +", row.disk.folder_growth.value or None, "MB"),
            ("log ", log_kb / 1024, "MB") if log_kb >= 1024 else ("log ", log_kb or None, "KB"),
        )
        if texts := [name + quantity(value, unit).replace(" ", "") for name, value, unit in costs if value is not None]:
            lines.append(main_fact(f"{kind} Cost", ", ".join(texts)))
    if lines:
        yield "Cost"
        yield from lines


def _memory(document: Results) -> Iterator[Entry]:
    yield "Memory Usage"
    resources = document["measurements"].resources
    simulated = "simulator" in document["run"]["marks"]
    peaks = list(_peak_memory("Manager", resources.manager_rss_max, resources.managers, simulated=simulated))
    peaks += _peak_memory("Worker", resources.worker_rss_max, resources.workers)
    peaks += _peak_memory("Containerd", resources.containerd_rss_max, resources.containerds)
    yield from peaks
    if sums := [row for row in resources.containerds if row.node_rss_peak]:
        row = max(sums, key=lambda row: row.node_rss_peak.value or 0.0)
        yield main_fact("Node with its Containerd", f"{row.node_rss_peak.value:.0f}MB ({row.node})")
    container_mb = resources.container_memory.value
    if container_mb is not None:
        count = resources.container_memory.n
        yield fact("Containers", f"{container_mb:.0f}MB for {count} with their shims, excluding Warren's processes")
    if not peaks:
        yield main_fact("Manager", "not measured")
    for entry in document["judgement"]["objectives"]:
        if entry["id"] in ("manager-memory", "worker-memory") and entry["level"]:
            yield _memory_note(entry, entry["level"])


def _peak_memory(label: str, peak: Figure, rows: Sequence[ProcessRow], *, simulated: bool = False) -> Iterator[Entry]:
    """Yield the memory of the largest of the managers or the workers, if any was sampled."""
    if peak.value is None:
        return
    if len(rows) > 1:
        label += f" (largest of {len(rows)})"
    text = f"{peak.value:.0f}MB"
    if simulated:
        text += " (simulator)"
    largest = max(rows, key=lambda row: row.rss_peak.value or 0.0, default=ProcessRow())
    yield main_fact(label, text, _usage_text(largest))


def _memory_note(objective: Judgement, level: str) -> Note:
    """Return a line that says whether a memory objective is within its target."""
    label = objective["label"]
    if level == "target":
        text = f"✓ {label} within target"
    else:
        sign = "✗" if objective["verdict"] == "fail" else "!"
        text = f"{sign} {label} over target: {level}"
    if caveats := objective_caveats(objective):
        text += f" ({'+'.join(caveats)})"
    return Note(text, level)


def _disks(document: Results) -> Iterator[Entry]:
    """Yield each manager's disk metrics, Raft commit times, and round-trip times to the other managers."""
    rows = [row for row in document["measurements"].resources.managers if row.disk or row.round_trips]
    if rows:
        yield "Disk and Network"
    for row in rows:
        figures = (
            ("sync", row.disk.sync_p50.value, "ms"),
            ("Raft commit", raft_times.histogram_mean_ms(row, raft_times.COMMIT), "ms"),
            *((f"round trip to {peer}", ms, "ms") for peer, ms in row.round_trips.items()),
            ("written", row.disk.written.value, "MB"),
            ("database", row.disk.database.value, "MB"),
            ("Raft log", row.disk.raft_log.value, "MB"),
            ("free", row.disk.free.value, "MB"),
        )
        texts = (f"{name} {number(value)}{unit}" for name, value, unit in figures if value is not None)
        yield fact(row.name, ", ".join(texts))


def _rpcs(document: Results) -> Iterator[Entry]:
    """Yield a table of all RPCs that the load generator and the hollow workers made."""
    rows = document["measurements"].rpcs.rows
    if not rows:
        return
    yield "All Calls"
    cells: list[tuple[str, ...]] = []
    for caller, caller_rows in itertools.groupby(rows, key=lambda row: row.caller):
        cells.append((f"from the {caller}",))
        for row in caller_rows:
            times = ("–" if time is None else f"{number(time)}ms" for time in (row.p50, row.p99, row.max))
            cells.append((row.method, str(row.calls), str(row.failed), *times))
    yield Table(("RPC", "Calls", "Failed", "p50", "p99", "max"), tuple(cells), (22, 8, 7, 9, 9, 9))


def _profiles(document: Results) -> Iterator[Entry]:
    """Yield each process's resource use according to its profiles, and where the flame graphs are."""
    profiles = document["measurements"].profiles
    if not profiles.captures:
        return
    yield "Profiles"
    for process, text in summary(profiles):
        yield fact(process, text)
    yield fact("Taken", cost(profiles))
    if pages := profiles.pages:
        yield main_fact("Flame Graphs", pages_text(pages, "profiles/"))


def _usage_text(row: ProcessRow) -> str:
    """Format a process's final memory and CPU use, such as ``; 58MB at the end, CPU 4.4%, peak 21% of a core``."""
    final_mb, mean, peak = row.rss.value, row.cpu_share.value, row.cpu_share_peak.value
    parts = [f"{final_mb:.0f}MB at the end"] if final_mb is not None else []
    if mean is not None:
        parts.append(f"CPU {number(mean)}%" + (f", peak {number(peak)}%" if peak is not None else "") + " of a core")
        parts[-1] += _peak_time_text(row.peaks.get("cpu_share"))
    if peak_time := _peak_time_text(row.peaks.get("goroutines")):
        parts.append(f"peak of {row.goroutines_peak} goroutines{peak_time}")
    return f"; {', '.join(parts)}" if parts else ""


def _peak_time_text(peak: PeakPhase | None) -> str:
    """Describe when a peak occurred, such as `` (12s into latency)``. Empty if it was before the load began."""
    return f" ({peak.after:.0f}s into {peak.phase})" if peak else ""
