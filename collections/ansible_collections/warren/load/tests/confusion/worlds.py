# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run on a virtual clock: a server and a generator with defects, measured and judged by the product's own functions.

What is simulated are moments: when a call is sent and answered, when a record is made, how large a process is. All that
is made of them (intervals, coverage, the audit, growth, leaks, verdicts, findings) is the product's.
"""

from __future__ import annotations

import bisect
import dataclasses
import functools
import math
import random
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.errors import TIMEOUT, ErrorText
from ansible_collections.warren.load.plugins.module_utils.api.timers import SCHEDULER_TICK
from ansible_collections.warren.load.plugins.module_utils.generator.checks import write_audit
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.engine import generator_audit
from ansible_collections.warren.load.plugins.module_utils.generator.engine.arrivals import schedule
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import Recording
from ansible_collections.warren.load.plugins.module_utils.generator.phases.await_report import add_tick_intervals
from ansible_collections.warren.load.plugins.module_utils.generator.phases.latency import Options
from ansible_collections.warren.load.plugins.module_utils.generator.timing import probe_results
from ansible_collections.warren.load.plugins.module_utils.generator.timing.calling import shortfall, summarize_open_loop
from ansible_collections.warren.load.plugins.module_utils.generator.timing.probe_services import PLACEMENT_TIMEOUT
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import ValidObjective, load_rows
from ansible_collections.warren.load.plugins.module_utils.node.sampler.process_rows import row_from_samples
from ansible_collections.warren.load.plugins.module_utils.node.sampler.resource_sampling import Target
from ansible_collections.warren.load.plugins.module_utils.node.sampler.row_figures import MEGABYTE
from ansible_collections.warren.load.plugins.module_utils.node.sampler.series_files import ProcessSeries
from ansible_collections.warren.load.plugins.module_utils.records.measurements.services import AwaitResult, CreateResult
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import rate_number, summary
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers import probe_figures
from ansible_collections.warren.load.plugins.plugin_utils.phases.timing import SCAN
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster.topology import SCALES
from ansible_collections.warren.load.plugins.plugin_utils.settings.load_plan import latency_plan
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public
from ansible_collections.warren.load.tests.support.journals import events_of
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.process_measures import leaks, merge_sampler_results

from .concurrent_reads import reads

EPOCH = 1.8e9  # Unix time at the start of the window
RUN_ID = "20260101-000000-0000"
TIMED_OUT = ErrorText("ListServices: the deadline of 10 s has passed (DEADLINE_EXCEEDED)", [TIMEOUT])

Document = dict[str, t.Any]


@dataclasses.dataclass(frozen=True)
class World:
    """What is wrong with server, generator and hosts; times in s. By default nothing is."""

    scenario: str = "load"
    freeze: float = 0.0  # the server stands still for so long,
    every: float = 5.0  # once in so many seconds,
    slower: float = 0.0  # or it does not stand still, but takes so many times as long for each call
    irregular: float = 0.0  # or so many times a minute, at random moments and for so long on average
    service_time: float = 0.002  # median
    spread: float = 0.5  # of its logarithm
    timed_out: float = 0.0  # share of the calls
    paused: float = 0.0  # share of the time in which the generator stands still,
    pause: float = 0.03  # for so long each time, on average
    run_delay: float = 5.0  # ms a second that the generator waits for a CPU
    pressure: float = 10.0  # percent
    commit: float = 0.004  # what a Raft commit takes
    tick: float = SCHEDULER_TICK  # the scheduler's period
    later_tick: float = 0.0  # its period from the middle of the latency window on; infinite if it stops
    lock: float = 0.0  # a create holds a lock for so long, and reads wait for it
    starved: float = 0.0  # share of the time in which the managers wait for a CPU
    delete_lock: float = 0.0  # the same for a delete
    hiccup: float = 0.0  # the server stands still for so long, once in the creates and once in the deletes
    slow_create: float = 0.0  # what a create takes after the first burst,
    slow_from: float = 0.0  # from this share of the latency window on
    lost: int = 0  # acknowledged writes that are gone,
    doubled: int = 0  # and those that are there twice
    left: int = 0  # records that cleanup left
    silent: float = 0.0  # share of the containers whose heartbeats are lost
    restarts: int = 0
    leak: float = 0.0  # KB of heap for each service that came and went
    varies: float = 100.0  # KB by which a heap varies from one look to the next, as a standard deviation
    cache: float = 0.0  # MB that fill with a time constant of 4 rounds
    stepped: float = 0.0  # s by which the leader's clock is set back while it schedules
    unseen_managers: bool = False  # the sampler was killed
    unseen_workers: bool = False  # half of them
    model: t.Callable[[str, int], tuple[dict[str, str], list[str]]] | None = None  # runs in place of all the above


@functools.cache
def rows() -> list[ValidObjective]:
    """The product's own objectives."""
    return load_rows(built_in_objectives())


def run(world: World, scale: str, seed: int) -> tuple[dict[str, str], list[str]]:
    """``({objective: verdict}, [id and sentence of a finding])`` of one run at the default settings of a scale."""
    if world.model is not None:
        return world.model(scale, seed)
    source = random.Random(seed)
    measurements: Document = {}
    audit: Document = {}
    if world.scenario == "leak-detection":
        measurements["leaks"] = _leaks(world, source)
    elif world.scenario == "leader-loss":
        measurements["audit_writes"] = _writes(world, scale, source)
    else:
        measurements["latency"], audit = _latency(world, scale, source)
        if world.starved:
            audit["managers"] = {"disturbed": world.starved, "disturbance": "the managers waited for a CPU"}
        measurements |= _load(world, scale, source)
        if probes := probe_figures.probe_metrics([measurements["latency"]]):
            measurements["create"] = probe_figures.with_overall_rates(
                load(CreateResult, measurements["create"]), probes
            )
            measurements["await"] = probe_figures.with_overall_latency(load(AwaitResult, measurements["await"]), probes)
        measurements["resources"] = _resources(world, scale, source)
        measurements["cleanup"] = {"services_left": 0, "containers_left": world.left}
        for phase, lock in (("create", world.lock), ("cleanup", world.delete_lock)):
            measurements[phase]["reads"] = reads(SCALES[scale]["services"], source, lock, world.hiccup)
    judged = judge(measurements, audit, rows(), scale=scale, scenario=world.scenario)
    document = {"measurements": measurements, "audit": audit, "run": {"scenario": world.scenario}}
    findings = [f"{finding.id}: {finding.sentence} {finding.because}" for finding in find(document)]
    verdicts = {row["id"]: row["verdict"] for row in judged["judgements"]}
    if probes := measurements.get("latency", {}).get("probes"):
        period = probes["scheduler_period"]["value"]
        verdicts["scheduler period"] = f"{period:.2g} s" if period else "none"
    return verdicts | {"exit code": "0" if judged["green"] else "2"}, findings


class _Pauses:
    """When something stands still: begins and ends, ascending."""

    def __init__(self, spans: list[tuple[float, float]]) -> None:
        self.spans = spans
        self._begins = [begin for begin, _end in spans]

    def after(self, moment: float) -> float:
        """When what is due at a moment happens."""
        at = bisect.bisect_right(self._begins, moment) - 1
        return max(moment, self.spans[at][1]) if at >= 0 else moment


def _latency(world: World, scale: str, source: random.Random) -> tuple[Document, Document]:
    settings = latency_plan(Public({}), scale, 1.0)
    calls, rate, seconds = settings["latency_calls"], settings["latency_rate"], settings["latency_seconds"]
    options = Options(RUN_ID, calls=calls, rate=rate, window=settings["latency_window"], seed=source.getrandbits(31))
    offsets = schedule(options.arrivals, rate, calls, options.drawn_from)
    frozen, paused = _freezes(world, seconds, source), _generator(world, seconds, source)
    probes = _probes(world, scale, seconds, frozen, source)
    locked = _Pauses([(probe.done - world.lock, probe.done) for probe in probes if world.lock])
    recording = Recording()
    ended = []
    for index, due in enumerate(offsets):
        sent = paused.after(due)
        if source.random() < world.timed_out:
            ended.append((sent + options.timeout, index, due, sent, TIMED_OUT))
            continue
        begun, takes = frozen.after(locked.after(sent)), world.service_time * source.lognormvariate(0.0, world.spread)
        done = frozen.after(begun + takes)
        if world.slower:
            done = sent + takes * (world.slower if begun > sent else 1.0)
        ended.append((paused.after(done), index, due, sent, ""))
    for done, index, due, sent, failure in sorted(ended):
        recording.add(index, due, sent, done, failure or None)
    recording.sending = max(recording.sent)
    recording.duration = max(recording.done)
    watch = generator_audit.Audit()
    for begin, end in paused.spans:
        watch.stalls.add(begin, end)
    watch._before = generator_audit._Reading(0.0, 0, 0, 0, 0)
    delay, pressure = int(world.run_delay * 1e6 * seconds), int(world.pressure * 1e4 * seconds)
    watch._after = generator_audit._Reading(seconds, delay, pressure, 0, 1)
    measured = {
        **summarize_open_loop(recording, calls, seconds, options, watch.stalls),
        "rate_planned": rate,
        "methods": [],
        "probes": probe_results.measurements(probes),
    }
    return measured, {"generator": watch.report(recording.send_lag(), (), shortfall(recording, offsets))}


def _probes(
    world: World, scale: str, seconds: float, frozen: _Pauses, source: random.Random
) -> list[probe_results.Probe]:
    """The probe services of a window. A tick scans all services, and reaches a probe at a random place among them."""
    scan = SCAN * SCALES[scale]["services"] ** 2 * SCALES[scale]["replicas"]
    ticks = [source.uniform(-world.tick, 0.0)]
    while ticks[-1] < seconds + PLACEMENT_TIMEOUT:
        ticks.append(ticks[-1] + (world.later_tick if world.later_tick and ticks[-1] > seconds / 2 else world.tick))
    count = probe_results.default_count(seconds)
    probes: list[probe_results.Probe] = []
    probing = probe_results.probing_time(seconds)
    for slot, due in enumerate(probe_results.probe_times(count, probing, source.getrandbits(31))):
        if probes and probes[-1].done > (slot + 1) * probing / count:
            probes[-1].slots += 1
            continue
        sent = max(due, probes[-1].done if probes else 0.0)
        slow = world.slow_create if sent >= world.slow_from * seconds else 0.0
        done = frozen.after(frozen.after(sent) + world.lock + slow + world.commit * source.lognormvariate(0.0, 0.5))
        tick = next((moment for moment in ticks if moment >= done), math.inf)
        placed = frozen.after(tick + source.uniform(0.0, scan))
        probe = probe_results.Probe(f"probe-{slot}", sent, done, id=f"probe-{slot}", created=EPOCH + done)
        probe.polled = min(placed, max(seconds, done + PLACEMENT_TIMEOUT))
        probe.placed = EPOCH + placed - world.stepped if placed <= probe.polled else None
        probes.append(probe)
    return probes


def _freezes(world: World, seconds: float, source: random.Random) -> _Pauses:
    if not world.freeze:
        return _Pauses([])
    if world.irregular:
        return _at_random(seconds, 60 / world.irregular, world.freeze, source)
    first = source.uniform(-world.every, 0.0)
    count = math.ceil((seconds + 2 * world.every) / world.every)
    begins = [first + number * world.every for number in range(count)]
    return _Pauses([(begin, begin + world.freeze) for begin in begins])


def _generator(world: World, seconds: float, source: random.Random) -> _Pauses:
    """A generator that is a little late now and then, as all are, or most of the time."""
    share, length = (world.paused, world.pause) if world.paused else (0.002, 0.004)
    return _at_random(seconds, length * (1 - share) / share, length, source)


def _at_random(seconds: float, gap: float, length: float, source: random.Random) -> _Pauses:
    """Pauses of ``length`` s with ``gap`` s between two, on average."""
    spans, now = [], 0.0
    while now < seconds:
        now += source.expovariate(1 / gap)
        spans.append((now, now + source.expovariate(1 / length)))
        now = spans[-1][1]
    return _Pauses(spans)


def _load(world: World, scale: str, source: random.Random) -> Document:
    """Phases create and await: creates one after another, then the scheduler's ticks, a commit for each container."""
    services, replicas = SCALES[scale]["services"], SCALES[scale]["replicas"]
    created, now = [], 0.0
    for _service in range(services):
        now += world.lock + world.commit * source.lognormvariate(0.0, 0.3)
        created.append(now)
    tick = source.uniform(0.0, world.tick)
    waiting, scheduling, ticks = list(created), [], 0
    while waiting:
        now = tick
        due = [moment for moment in waiting if moment <= tick]
        waiting = waiting[len(due) :]
        ticks += bool(due)
        for moment in due:
            for _replica in range(replicas):
                now += world.commit * source.lognormvariate(0.0, 0.3)
                scheduling.append(now - moment - world.stepped)
        tick += world.tick * max(1, math.ceil((now - tick) / world.tick))
    containers = services * replicas
    silent = sum(source.random() < world.silent for _container in range(containers))
    return {
        "create": {
            "services": services,
            "created": services,
            "failed": 0,
            "ambiguous": 0,
            "rate": rate_number(created, 0.0, "1/s"),
        },
        "await": {
            "expected": containers,
            "running": containers - silent,
            "settled": not silent,
            "nodes_ready": SCALES[scale]["workers"],
            "scheduling_latency": add_tick_intervals(summary(scheduling, "s"), ticks),
        },
    }


def _writes(world: World, scale: str, source: random.Random) -> Document:
    """What the audit of writes makes of a journal and a listing."""
    services = SCALES[scale]["services"]
    names = [f"service-{number}" for number in range(services)]
    events = [
        {"event": event, "service": name, "id": name, "replicas": 0, "t": 0.01 * number, "attempts": 1}
        for number, name in enumerate(names)
        for event in ("create", "created")
    ]
    hit = source.sample(names, world.lost + world.doubled)
    gone, twice = hit[: world.lost], hit[world.lost :]
    there = [(name, name) for name in names if name not in gone] + [(name, f"{name}-again") for name in twice]
    return write_audit.measurements(write_audit.compare(Ledger(events_of(events)).by_name.values(), there, 10.0))


def _leaks(world: World, source: random.Random) -> Document:
    """Six rounds of 50 services."""
    deleted, count = 50, 6
    nothing = {"services_left": 0, "records_left": 0, "orphans": 0, "running": 0}
    done = [{"deleted": deleted, **nothing} for _round in range(count)]
    looks = []
    for number in range(count + 1):
        heap = 20_000 + world.leak * deleted * number + source.gauss(0, world.varies)
        heap += 1000 * world.cache * (1 - math.exp(-number / 4))
        process = {"name": "manager-1", "kind": "manager", "pid": 1, "start": "a", "heap": 1024 * heap}
        process |= {"goroutines": 30 + source.randint(0, 2), "open_files": 12 + source.randint(0, 1)}
        looks.append([{"item": {"host": "node-1"}, "rows": [process], "unavailable": []}])
    return leaks(done, looks)


def _resources(world: World, scale: str, source: random.Random) -> Document:
    """What samplers saw of one process a host."""
    size = SCALES[scale]
    hosts = [("manager", f"manager-{number + 1}") for number in range(size["managers"])]
    hosts += [("worker", f"worker-{number + 1}") for number in range(size["workers"])]
    results: list[Document] = []
    for number, (kind, name) in enumerate(hosts):
        asked: Document = {"item": {"host": name, "processes": [{"name": name, "kind": kind}]}}
        unseen = world.unseen_managers if kind == "manager" else world.unseen_workers and number % 2
        if unseen:
            results.append({**asked, "msg": "no sampler was started there"})
            continue
        row = row_from_samples(
            Target(name, kind), _series(world, source, bool(world.restarts and not number)), {}, (0.0, None)
        )
        results.append({**asked, "rows": [{**row, "host": name, "log": None}], "unavailable": [], "sampler": None})
    return merge_sampler_results(results, managers=size["managers"])


def _series(world: World, source: random.Random, restarted: bool) -> ProcessSeries:
    """90 s of a process with a collector whose saw-tooth takes 45 s; it was started again in the middle."""
    count, phase = 90, source.uniform(0, 45)
    sizes = [int(MEGABYTE * (60 + 10 * ((second + phase) % 45) / 45)) for second in range(count)]
    return ProcessSeries(
        times=[float(second) for second in range(count)],
        identities=[(1 + (restarted and second > count // 2), "a") for second in range(count)],
        rss=sizes,
        private=sizes,
        cpu=[0.1 * second for second in range(count)],
        open_files=[12] * count,
        threads=[9] * count,
    )
