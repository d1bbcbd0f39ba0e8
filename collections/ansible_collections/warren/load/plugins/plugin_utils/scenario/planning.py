# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run will do and how long it should take. Pure: the options of module `plan` in, data and lines out."""

from __future__ import annotations

import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.timers import (
    HEARTBEAT,
    RECONCILER_TICK,
    SCHEDULER_TICK,
    WORKER_POLL,
)
from ansible_collections.warren.load.plugins.module_utils.objectives.judging import samples_needed
from ansible_collections.warren.load.plugins.module_utils.phases.methods import WRITES, parse_mix
from ansible_collections.warren.load.plugins.module_utils.units import many, number

from . import estimates, plan_text
from .estimates import Options, Span
from .expansion import built_in_steps
from .phases import phase_of
from .plan_text import NOTE, Remark, span_text
from .schedule import Schedule

HEAVY_NODE = 1000
"""Containers on one node from which a heartbeat, one commit each, comes near its deadline of 5 s."""
SHARING = (5.0, 15.0)  # seconds in which several generators agree on a start and hand in their samples
SHARP_P99 = 3000
PROFILE = 500_000  # bytes of the profiles of a process at one moment, at the finest rate of sampling


def __getattr__(name: str) -> t.Any:
    """Names that were defined here and have moved."""
    return getattr(estimates if hasattr(estimates, name) else plan_text, name)


def schedule_of(options: Options) -> Schedule:
    """The steps that the options give, or else those of the built-in scenario that they name."""
    return Schedule(options.get("steps") or built_in_steps(options["scenario"], options), options)


def make_plan(options: Options) -> dict[str, t.Any]:
    """The plan as data: what, how long, how many samples, what to expect."""
    schedule = schedule_of(options)
    return {
        "services": schedule.peak("services"),
        "replicas": options["replicas"],
        "containers": schedule.peak("containers"),
        "seconds": {name: [round(end, 1) for end in span] for name, span in durations(options).items()},
        "samples": samples(options),
        "notes": notes(options),
    }


def durations(options: Options) -> dict[str, Span]:
    """Seconds that each step should take in all its rounds, shortest and longest, and their total.

    Of a step beside another, only the time by which it outlasts that one counts.
    """
    schedule = schedule_of(options)
    own: dict[str, Span] = {}
    spans: dict[str, Span] = {}
    for step in schedule.steps:
        if estimate := phase_of(step).estimate:
            low, high = estimate(schedule.options(step))
            if len(options.get("generators") or ()) > 1 and step["key"] in schedule.shared:
                low, high = low + SHARING[0], high + SHARING[1]
            own[step["key"]] = low, high
            covered, before = own.get(step["beside"], (0.0, 0.0)), spans.get(step["id"], (0.0, 0.0))
            low, high = sorted((max(0.0, low - covered[0]), max(0.0, high - covered[1])))
            spans[step["id"]] = (before[0] + low, before[1] + high)
    if not options["keep"]:
        spans["cleanup"] = estimates.cleanup(options, schedule.container_records)
    return spans | {"total": (sum(low for low, high in spans.values()), sum(high for low, high in spans.values()))}


def room(services: int, replicas: int, calls: int) -> int:
    """MB that the results of a run may take: a sample of each call, create and container, a journal, and a reserve."""
    samples = calls * 60 + services * 1500 + services * replicas * 300
    return 20 + samples // 1_000_000


def room_held(seconds: float, replaced: float, processes: int, profiled: int) -> int:
    """MB more that a load takes which is held for so long: a line of each process each second, or 7200 in all, its
    profiles, and the journal of ``replaced`` services."""
    samples = processes * min(seconds, 7200.0) * 150  # with what the managers' pages tell
    return math.ceil((samples + profiled * 30 * PROFILE + replaced * 700) / 1_000_000) if seconds else 0


def samples(options: Options) -> list[dict[str, t.Any]]:
    """For every objective on a percentile: the fewest samples that a step gives it, and how many it needs."""
    schedule = schedule_of(options)
    found = []
    for row in options["objectives"]:
        statistic, path = str(row.get("statistic", "")), str(row.get("path", ""))
        if ".reads." in path:  # their number depends on how long the writes take
            continue
        needed = samples_needed(statistic, str(row.get("direction")))
        counts = [
            (count, place)
            for place, step in enumerate(schedule.steps)
            if path.startswith((f"{step['phase']}.", f"steps.{step['id']}."))
            and (count := phase_of(step).samples(schedule.options(step)))
        ]
        if needed == 1 or not counts or options["scenario"] not in (row.get("scenarios") or [options["scenario"]]):
            continue
        fewest, place = min(counts)
        exact, label = bool(row.get("exact")), row.get("label") or row.get("id")
        apart = _apart(schedule.options(schedule.steps[place]), row) if row.get("each") else {"": 1.0}
        for method, share in apart.items():
            count = round(share * fewest)
            found.append(
                {
                    "id": f"{row.get('id')}-{method.lower()}" if method else row.get("id"),
                    "label": f"{method} {statistic}" if method else label,
                    "statistic": statistic,
                    "of": row.get("samples", "calls"),
                    "n": count,
                    "needed": needed,
                    "exact": exact,
                    "enough": exact or count >= needed,
                }
            )
    return found


def _apart(options: Options, row: dict[str, t.Any]) -> dict[str, float]:
    """The share of the calls of each RPC that a row judges apart; without a name where it is the only one."""
    mix = parse_mix(options["latency_methods"])
    writes, total = row["each"] == "write", sum(mix.values())
    wanted = {name: parts / total for name, parts in mix.items() if (name in WRITES) == writes}
    return wanted if len(wanted) != 1 else {"": sum(wanted.values())}


def _described(schedule: Schedule) -> list[tuple[str, str]]:
    """What the phases say about the steps. Rounds are alike, so the first one speaks for all."""
    return [
        (f"{label} ({step['id']})" if step["separate"] and label != NOTE else label, text)
        for step in schedule.steps
        if step["round"] == 1
        for label, text in phase_of(step).describe(schedule.options(step) | {"shared": step["key"] in schedule.shared})
    ]


def notes(options: Options) -> list[str]:
    """What a person should know before it happens."""
    return [str(note) for note in _notes(options)]


def plan_warnings(options: Options) -> list[str]:
    """The notes that may need action."""
    return [note for note in _notes(options) if not isinstance(note, Remark)]


def _notes(options: Options) -> list[str]:
    schedule = schedule_of(options)
    containers, found = schedule.container_records, list(options["notes"])
    if options["keep"]:
        found.append("The services stay because warren_load_keep is set: run cleanup.yml when you no longer need them.")
    elif containers:
        found.append(
            Remark(
                "If Warren keeps the container records of deleted services, as v1.6.0 does, the run purges the "
                f"records that it created (about {containers}) and counts any that remain."
            )
        )
    if any(kind["own"] for kind in options["kinds"]):
        found.append(
            "In v1.6.0 containers get neither the environment nor the command of their service: they run the image's "
            "default command."
        )
    found += dict.fromkeys(text for label, text in _described(schedule) if label == NOTE)
    if not options["workers"]:
        found.append("No worker is ready: no container will be created, and none will run.")
    elif containers > HEAVY_NODE and options["heartbeats"] == "full" and options["costs"] != "ideal":
        found.append(
            f"If Warren puts the {containers} containers on one node, as v1.6.0 does, the run may time out: with more "
            f"than about {HEAVY_NODE} containers, that node's heartbeats may miss their deadline."
        )
    return found + [
        f"{entry['label']} will have {entry['n']} {entry['of']} and needs {entry['needed']} for an upper bound: "
        "it can fail but not pass."
        for entry in samples(options)
        if not entry["enough"]
    ]


def plan_facts(options: Options, plan: dict[str, t.Any]) -> list[tuple[str, str]]:
    """The plan as (name, text) pairs, in the order in which they are shown."""
    schedule, marks, seconds, memory = schedule_of(options), options["marks"], plan["seconds"], options["memory"]
    name = f"{options['cluster']}: " if options["cluster"] else ""
    managers = many(len(options["managers"]), "manager") + (" (simulator)" if "simulator" in marks else "")
    workers = many(options["workers"], "hollow worker" if "hollow" in marks else "worker")
    parts = ", ".join(f"{name} {span_text(span)}" for name, span in seconds.items() if name != "total")
    timers = {
        "scheduler": SCHEDULER_TICK,
        "worker poll": WORKER_POLL,
        "heartbeat": HEARTBEAT,
        "reconciler": RECONCILER_TICK,
    }
    periods = (f"{timer} {number(period / estimates.speed_up(options))} s" for timer, period in timers.items())
    facts = [
        ("Cluster", f"{name}{managers}, {workers}"),
        ("Steps", _order(schedule)),
        ("Image", "" if options["kinds"] else options["image"]),
        *_described(schedule),
        ("Needs", memory and "{needed} MB for containers on {name}, which has {available} MB".format(**memory)),
        ("Profiles", _profiles(options["profiles"])),
        ("Duration", f"about {span_text(seconds['total'])}: {parts}"),
        ("Assumes", _assumed(options)),
        ("Assumed timers", ", ".join(periods)),
        *((entry["label"], _sample_text(entry)) for entry in plan["samples"]),
        ("Results", options["results_path"]),
    ]
    return [(label, text) for label, text in facts if text and label != NOTE]


def _order(schedule: Schedule) -> str:
    """The steps in order, if the lines about them need that."""
    names = [
        step["id"]
        + (f" x {step['rounds']}" if step["rounds"] > 1 else "")
        + (f" (beside {step['beside']})" if step["beside"] else "")
        for step in schedule.steps
        if step["round"] == 1
    ]
    return ", ".join(names) if any(step["separate"] for step in schedule.steps) else ""


def _assumed(options: Options) -> str:
    """What the plan takes for granted of real workers."""
    if not options["real_workers"]:
        return ""
    if options["earlier"]:
        runs = many(len(options["earlier"]), "earlier run")
        return f"that containers start and stop as fast as in {runs} of this cluster"
    low, high = estimates.per_container(options)
    known = {True: "already pulled", False: "not yet pulled", None: "possibly not yet pulled"}[options["image_at_hand"]]
    each = f"{number(low)} to {number(high)} s for each container"
    return f"that a worker takes {each}, with the image {known}; the next plan uses the times of this run"


def _profiles(profiles: dict[str, t.Any]) -> str:
    managers, workers = (profiles.get(kind, 0) for kind in ("managers", "workers"))
    if not managers + workers:
        return ""
    whose = [many(count, kind) for count, kind in ((managers, "manager"), (workers, "worker")) if count]
    interval = f", every {number(profiles['interval'])} s" if profiles["interval"] else ""
    cpu = f"; {number(profiles['seconds'])} s of the managers' CPU" if managers else ""
    return f"heap and goroutines of {' and '.join(whose)} before{interval} and after{cpu}"


def _sample_text(entry: dict[str, t.Any]) -> str:
    have = f"{entry['n']} {entry['of']}"
    if entry["exact"]:
        return f"{have}, all of them counted"
    if not entry["enough"]:
        return f"{have}, too few: an upper bound needs {entry['needed']}"
    if entry["statistic"] == "p99" and entry["n"] < SHARP_P99:
        return f"{have}, enough for an upper bound ({entry['needed']}); {SHARP_P99} give a tight bound"
    return f"{have}, enough (an upper bound needs {entry['needed']})"
