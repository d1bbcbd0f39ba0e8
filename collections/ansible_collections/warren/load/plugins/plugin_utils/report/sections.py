# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turn the measurements of a run into sections of facts and tables."""

from __future__ import annotations

import itertools
import typing as t

from ...module_utils.records.measurement import (
    count_at,
    lookup,
    read,
    rows_at,
    tail_of,
    text_at,
    tree_at,
    value_at,
    value_of,
)
from ...module_utils.records.measurements.profiles import Profiles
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
from ..results.model import Measurements, Results
from . import known_defects, nodes
from .wording import audit_text, build_text, objective_caveats, seconds_text

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from ...module_utils.judge.model import Judgement

# The metrics that are shown for a built-in step. A custom step shows all of its metrics.
STEP_FIGURES = ("created", "running", "deleted", "duration")
_COSTS = (
    ("CPU ", "cpu_share", "%"),
    ("written ", "disk.written", "MB"),
    ("folder +", "disk.folder_growth", "MB"),
    ("log ", "log.size", "KB"),
)


def sections(document: Results) -> tuple[Section, ...]:
    """Return the report sections for which the run has data."""
    sources: dict[str, Callable[[Results], Iterator[Entry]]]
    if standalone := standalone_phase(document):  # a phase that varies the load itself supplies its own sections
        sources = {
            "configuration": _configuration,
            **standalone.sections,
            "cost": _process_costs,
            "steps": _steps,
            "disks": _disks,
            "rpcs": _rpcs,
            "profiles": _profiles,
        }
    else:
        sources = {
            "configuration": _configuration,
            "results": _results,
            "cost": _process_costs,
            "nodes": nodes.section,
            "steps": _steps,
        }
        sources |= {name: source for phase in PHASES.values() for name, source in phase.sections.items()}
        sources |= {"memory": _memory, "disks": _disks, "rpcs": _rpcs, "profiles": _profiles}
    sources["defects"] = known_defects.section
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


def _creation_rate(measured: Measurements) -> str:
    """Format the rate that is judged. If it is that of the probe services, add the rate from the progress output."""
    burst_rate, judged_rate = value_at(measured, "create.rate"), value_at(measured, "create.overall_rate")
    if burst_rate is None:
        return "not measured"
    if judged_rate is not None and number(judged_rate) != number(burst_rate):
        return f"{number(judged_rate)} services/s under load ({number(burst_rate)}/s in the first burst)"
    return f"{number(burst_rate)} services/s" + (", as capped" if lookup(measured, "create.rate.capped") else "")


def _failed_creations(measured: Measurements) -> Iterator[Entry]:
    """Count failed creations as the objective does. Add a breakdown if the progress output missed some."""
    failed, unanswered, probes = (
        count_at(measured, f"create.{name}") for name in ("failed", "ambiguous", "probes_failed")
    )
    in_burst = (failed or 0) + (unanswered or 0)
    yield main_fact("Failed Creations", "not measured" if failed is None else in_burst + (probes or 0))
    if probes:
        yield main_fact("Of Those", f"{probes} under load, {in_burst or 'none'} in the first burst")
    elif unanswered:
        yield main_fact("Of Those", f"{unanswered} without an answer")


def _configuration(document: Results) -> Iterator[Entry]:
    run, measured = document["run"], document["measurements"]
    created = count_at(measured, "create.created", "create.found")
    yield "Test Configuration"
    if run.get("scenario") not in (None, "load"):
        yield main_fact("Scenario", run["scenario"])
    if "simulator" not in (run.get("marks") or []):
        yield main_fact("Build", build_text(tree_at(document, "environment.program")))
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
    yield main_fact("Service Creation Rate", _creation_rate(measured))
    yield from _failed_creations(measured)
    probes = tree_at(measured, "latency.probes") or tree_at(measured, "await.probes")
    if probes:
        yield _probe_services(probes)
    kind = "response_time" if value_at(measured, "create.rate_planned") else "service_time"
    yield from percentiles("Create Latency", lookup(measured, f"create.{kind}"), "p50 p95 p99 max")
    yield from _containers_running(measured)
    if probes and not is_scheduler_test(run.get("phases") or []):
        yield from percentiles("Scheduling Latency", lookup(measured, "await.overall_scheduling_latency"))
        yield from _burst_placed(measured)
    else:
        yield from percentiles("Scheduling Latency", lookup(measured, "await.scheduling_latency"))
    yield from _create_to_running(measured)
    yield from _start_time_breakdown(document)
    yield from _polling(document)
    yield from _latency(measured)
    yield from _measured_calls(measured)
    yield from _cost_per_call(measured)
    yield from _warm_up(measured)
    yield fact("Generator", audit_text(document))
    yield from _cleanup(measured)


def _probe_services(probes: Measurements) -> Fact:
    text = f"{probes['sent']}, {probes['failed']} failed, {probes['unplaced']} never placed"
    if period := value_at(probes, "scheduler_period"):
        text += f", scheduler period {number(period)}s"
    return fact("Probe Services", text)


def _containers_running(measured: Measurements) -> Iterator[Entry]:
    expected = count_at(measured, "await.expected")
    running = count_at(measured, "await.running")
    if expected is None or running is None:
        return
    first_sent = value_at(measured, "create.first_sent")
    last_running = value_at(measured, "await.last_running")
    text = f"{running} of {expected}"
    if running < expected:  # some containers never started, so report how long the run waited for them
        if waited := value_at(measured, "await.duration"):
            text += f" in the end, after {number(waited)}s of waiting"
    elif first_sent and last_running:
        text += f" after {number(last_running - first_sent)}s"
    yield fact("Containers Running", text)


def _burst_placed(measured: Measurements) -> Iterator[Entry]:
    placement_rate = value_at(measured, "await.scheduler.rate")
    if not placement_rate:
        return
    if took := read(measured, "await.scheduler.duration"):
        yield fact("Burst Placed", f"{number(placement_rate / 60)} containers/s, in {took}s from the first create")


def _create_to_running(measured: Measurements) -> Iterator[Entry]:
    """Yield the percentiles of the containers' start times, with the resolution of the polls in the title."""
    title = "Create to Running"
    resolution = value_at(measured, "await.create_to_running_resolution")
    if resolution is not None:
        title += f", to within {number(resolution)}s"
    worst_resolution = value_at(measured, "await.create_to_running_resolution_max")
    if resolution and worst_resolution and worst_resolution > 1.5 * resolution:
        title += f" (some {number(worst_resolution)}s)"
    yield from percentiles(title, lookup(measured, "await.create_to_running"))


def _polling(document: Results) -> Iterator[Entry]:
    """Yield how often the run polled for running containers, and what that cost."""
    measured = document["measurements"]
    polls = count_at(measured, "await.polls")
    share = value_at(measured, "await.poll_share")
    if polls is None or share is None:
        return
    text = f"{polls} polls" if polls != 1 else "1 poll"
    if polls > 1:
        text += f", {number(share)}% of the time"
    marks = document["run"].get("marks") or []
    cpu_seconds = None if "simulator" in marks else value_at(measured, "await.poll_cpu_estimate")
    if cpu_seconds is not None:  # the CPU cost is only a rough estimate, so show one significant digit
        text += f", about {float(format(1e3 * cpu_seconds, '.1g')):g}ms CPU of the managers"
    if early_polls := count_at(measured, "create.polls"):
        text += f"; {early_polls} more while services were created"
    yield fact("Polling", text)


def _measured_calls(measured: Measurements) -> Iterator[Entry]:
    """Yield how many calls the latency step timed, how they were sent, and how many failed."""
    calls = count_at(measured, "latency.calls")
    if calls is None:
        return
    planned = value_at(measured, "latency.rate_planned")
    at_a_time = count_at(measured, "latency.concurrency")
    if planned:
        text = f"{calls} {rate_text(lookup(measured, 'latency.arrivals'), planned)}"
    else:
        text = f"{calls}, {at_a_time} at a time"
    text += f", {count_at(measured, 'latency.error_count') or 0} errors"
    if unsent := count_at(measured, "latency.unsent"):
        text += f", {unsent} unsent"
    tail = tail_of(lookup(measured, "latency.send_lag"))
    lag = value_at(measured, f"latency.send_lag.{tail}")
    if lag is not None:
        text += f", send lag {tail} {number(lag)}ms"
    yield fact("Measured Calls", text)


def _warm_up(measured: Measurements) -> Iterator[Entry]:
    if calls := count_at(measured, "latency.warm_up.calls"):
        seconds = value_at(measured, "latency.warm_up.seconds") or 0.0
        yield fact("Warm-Up", f"{calls} calls in {number(seconds)}s, not counted")


def _cleanup(measured: Measurements) -> Iterator[Entry]:
    """Yield what became of the containers' records, and how long the cleanup took."""
    purged = count_at(measured, "cleanup.containers_purged")
    if purged is None:
        return
    leftovers = sum(count_at(measured, f"cleanup.{name}") or 0 for name in ("containers_left", "services_left"))
    seconds = value_at(measured, "cleanup.duration")
    by_warren = count_at(measured, "cleanup.containers_removed_by_warren")
    by_warren_text = f", {by_warren} removed by Warren" if by_warren else ""
    discarded = count_at(measured, "cleanup.containers_discarded")
    if discarded is None:
        text = f"{purged} records purged{by_warren_text}, {leftovers} left"
    else:
        text = f"{discarded} records discarded with the cluster{by_warren_text}"
    if seconds:
        text += f", {number(seconds)}s"
    yield fact("Cleanup", text)


def _cost_per_call(measured: Measurements) -> Iterator[Entry]:
    """Yield the managers' CPU time and allocations per measured call, unless both are unknown."""
    cpu, allocated = (value_at(measured, f"cost.{name}_per_call") for name in ("cpu", "allocated"))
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
    if not steps or steps["assignment"]["high"] is None:
        return
    measured = document["measurements"]
    scheduling = value_at(measured, "await.scheduling_latency.mean") or 0.0
    parts = [f"create {seconds_text(steps['commit']['low'], steps['commit']['high'])}"]
    parts.append(f"scheduler {seconds_text(scheduling, scheduling)}")
    total = value_at(measured, "await.create_to_running.mean")
    if steps["heartbeat"]["high"] is not None and total is not None:
        worker_time = max(0.0, total - scheduling)
        parts.append(f"worker {seconds_text(max(0.0, worker_time - (steps['look']['timer'] or 0.0)), worker_time)}")
    yield fact("Where the Time Goes", ", ".join(parts))


def _latency(measured: Measurements) -> Iterator[Entry]:
    """Yield the latency percentiles of all calls, and of each method if there are several.

    A closed loop has no planned send times, so it reports service times instead of response times.
    """
    methods = rows_at(measured, "latency.methods")
    names = [str(lookup(measured, "latency.method")), *(f"  {row['method']}" for row in methods)]
    closed_loop = value_at(measured, "latency.rate_planned") is None
    title = f"API Latency ({'all calls' if len(methods) > 1 else names[0]}{', closed loop' if closed_loop else ''})"
    for name, calls in zip([title, *names[1:]], [lookup(measured, "latency"), *methods], strict=True):
        times = lookup(calls, "service_time" if closed_loop else "response_time")
        yield from percentiles(name, times, "p50 p95 p99 max")
        if len(methods) < 2:
            break


def _steps(document: Results) -> Iterator[Entry]:
    """Yield the main metrics of each step of the scenario.

    The report's Results section lacks this detail: it sums all create steps and shows only the last step's latency.
    """
    shown_apart = rollouts.rollouts(document["measurements"]) | kills(document["measurements"])
    recorded = tree_at(document["measurements"], "steps")
    steps = {key: tree_at(step) for key, step in recorded.items() if key not in shown_apart}
    if steps:
        yield "Steps"
    for key, step in steps.items():
        calls = tree_at(step, "planned") or step
        if "response_time" in calls and "method" in calls:
            yield from percentiles(key, calls["response_time"], "p50 p95 p99 max")
            continue
        figures = (
            STEP_FIGURES if any(isinstance(value, list) or name == "causes" for name, value in step.items()) else step
        )
        values = ((name, value_of(step.get(name)), text_at(step, f"{name}.unit")) for name in figures)
        texts = (
            f"{name} {quantity(value, 's' if name == 'duration' else unit or '1')}"
            for name, value, unit in values
            if value is not None
        )
        yield fact(key, ", ".join(texts))


def _process_costs(document: Results) -> Iterator[Entry]:
    """Yield a line with the cost of the manager that used the most CPU, and one for the worker that did."""
    lines = []
    for kind in ("manager", "worker"):
        rows = rows_at(document["measurements"], f"resources.{kind}s")
        row = max(rows, key=lambda row: value_at(row, "cpu_share") or 0.0, default={})
        figures = [(name, value, unit) for name, path, unit in _COSTS if (value := value_at(row, path)) is not None]
        # A file system in memory counts no writes, although the folder grows.
        figures = [figure for figure in figures if figure[1] or figure[2] == "%"]
        if figures:
            figures = [
                (name, value / 1024, "MB") if unit == "KB" and value >= 1024 else (name, value, unit)
                for name, value, unit in figures
            ]
            text = ", ".join(name + quantity(value, unit).replace(" ", "") for name, value, unit in figures)
            lines.append(main_fact(f"{kind.capitalize()} Cost", text))
    if lines:
        yield "Cost"
        yield from lines


def _memory(document: Results) -> Iterator[Entry]:
    yield "Memory Usage"
    resources = tree_at(document["measurements"], "resources")
    marks = document["run"].get("marks") or []
    peaks = list(_peak_memory(resources, "manager", simulated="simulator" in marks))
    peaks += _peak_memory(resources, "worker")
    yield from peaks
    container_mb = value_at(resources, "container_memory")
    if container_mb is not None:
        count = lookup(resources, "container_memory.n")
        yield fact("Containers", f"{container_mb:.0f}MB for {count} with their shims, excluding Warren's processes")
    if not peaks:
        yield main_fact("Manager", "not measured")
    for entry in document["judgement"]["objectives"]:
        if entry["id"] in ("manager-memory", "worker-memory") and entry["level"]:
            yield _memory_note(entry, entry["level"])


def _peak_memory(resources: Measurements, kind: str, *, simulated: bool = False) -> Iterator[Entry]:
    """Yield the memory of the largest process of a ``kind``, "manager" or "worker", if any was sampled."""
    peak_mb = value_at(resources, f"{kind}_rss_max")
    if peak_mb is None:
        return
    rows = rows_at(resources, f"{kind}s")
    label = kind.capitalize()
    if len(rows) > 1:
        label += f" (largest of {len(rows)})"
    text = f"{peak_mb:.0f}MB"
    if simulated:
        text += " (simulator)"
    largest = max(rows, key=lambda row: value_at(row, "rss_peak") or 0.0, default={})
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
    managers = rows_at(document["measurements"], "resources.managers")
    rows = [row for row in managers if row.get("disk") or row.get("round_trips")]
    if rows:
        yield "Disk and Network"
    for row in rows:
        figures = (
            ("sync", value_at(row, "disk.sync_p50"), "ms"),
            ("Raft commit", raft_times.histogram_mean_ms(row, raft_times.COMMIT), "ms"),
            *((f"round trip to {peer}", value_at(ms), "ms") for peer, ms in tree_at(row, "round_trips").items()),
            ("written", value_at(row, "disk.written"), "MB"),
            ("database", value_at(row, "disk.database"), "MB"),
            ("Raft log", value_at(row, "disk.raft_log"), "MB"),
            ("free", value_at(row, "disk.free"), "MB"),
        )
        texts = (f"{name} {number(value)}{unit}" for name, value, unit in figures if value is not None)
        yield fact(text_at(row, "name"), ", ".join(texts))


def _rpcs(document: Results) -> Iterator[Entry]:
    """Yield a table of all RPCs that the load generator and the hollow workers made."""
    rows = rows_at(document["measurements"], "rpcs.rows")
    if not rows:
        return
    yield "All Calls"
    cells: list[tuple[str, ...]] = []
    for caller, caller_rows in itertools.groupby(rows, key=lambda row: text_at(row, "caller")):
        cells.append((f"from the {caller}",))
        for row in caller_rows:
            times = (f"{time}ms" if (time := read(row, name)) else "–" for name in ("p50", "p99", "max"))
            cells.append((text_at(row, "method"), str(row["calls"]), str(row["failed"]), *times))
    yield Table(("RPC", "Calls", "Failed", "p50", "p99", "max"), tuple(cells), (22, 8, 7, 9, 9, 9))


def _profiles(document: Results) -> Iterator[Entry]:
    """Yield each process's resource use according to its profiles, and where the flame graphs are."""
    profiles = load(Profiles, tree_at(document["measurements"], "profiles"))
    if not profiles.captures:
        return
    yield "Profiles"
    for process, text in summary(profiles):
        yield fact(process, text)
    yield fact("Taken", cost(profiles))
    if pages := profiles.pages:
        yield main_fact("Flame Graphs", pages_text(pages, "profiles/"))


def _usage_text(row: Measurements) -> str:
    """Format a process's final memory and CPU use, such as ``; 58MB at the end, CPU 4.4%, peak 21% of a core``."""
    final_mb, mean, peak = (value_at(row, path) for path in ("rss", "cpu_share", "cpu_share_peak"))
    parts = [f"{final_mb:.0f}MB at the end"] if final_mb is not None else []
    if mean is not None:
        parts.append(f"CPU {number(mean)}%" + (f", peak {number(peak)}%" if peak is not None else "") + " of a core")
        parts[-1] += _peak_time_text(row, "cpu_share")
    if peak_time := _peak_time_text(row, "goroutines"):
        parts.append(f"peak of {row['goroutines_peak']} goroutines{peak_time}")
    return f"; {', '.join(parts)}" if parts else ""


def _peak_time_text(row: Measurements, name: str) -> str:
    """Describe when a peak occurred, such as `` (12s into latency)``. Empty if it was before the load began."""
    peak = tree_at(row, f"peaks.{name}")
    return f" ({peak['after']:.0f}s into {peak['phase']})" if peak else ""
