# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run will do and how long it should take, from Warren's own timers. Pure: options in, data and lines out.

Warren's timers: the scheduler looks every 5 s, a worker asks for its containers every 3 s and reports every 5 s, the
reconciler looks every 10 s. What work costs was measured on a real cluster of three managers on one small machine:
a sequential create takes 2 to 4 ms, a call 0.3 ms of an idle manager and 10 ms of a busy one, the scheduler's scan 7 us
a service and container, a purge of 600 records 13 s and of 3000 records 60 s.
"""

from __future__ import annotations

import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.timers import (
    HEARTBEAT,
    RECONCILER_TICK,
    SCHEDULER_TICK,
    WORKER_POLL,
    cycles_seen,
)
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import RISING, lasting
from ansible_collections.warren.load.plugins.module_utils.objectives.judging import samples_needed
from ansible_collections.warren.load.plugins.module_utils.phases.methods import WRITES, parse_mix
from ansible_collections.warren.load.plugins.module_utils.scenarios import PHASES
from ansible_collections.warren.load.plugins.module_utils.units import number
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import rate_text
from ansible_collections.warren.load.plugins.plugin_utils.settings import fault_plans

CREATE = (0.0015, 0.02)  # seconds a create, fast and slow
CALL = (0.0003, 0.01)  # seconds of the manager a call, fast and slow
SCHEDULE = 0.01  # seconds a container record at most: one commit
SCAN = 7e-6  # seconds a service and container, each tick
PURGE = (0.003, 0.015)  # seconds a record
# Seconds a container of a real worker, fast and slow: its image at hand, and not. Warren pulls and unpacks it once for
# each container, all at the same time (150 took 16 s and 104 s on two cores, 60 that were not at hand 13 s).
WARM, COLD = (0.02, 0.12), (0.1, 0.8)
LIKE = 1.5  # times shorter or longer than earlier runs took, the next one may be
HEAVY_NODE = 1000
"""Containers on one node from which a heartbeat, one commit each, comes near its deadline of 5 s."""
SHARP_P99 = 3000
PROFILE = 500_000  # bytes of the profiles of a process at one moment, at the finest rate of sampling
STEADY = 300.0  # seconds from which on a trend of memory says something, see node/sampler/sampler.py
TOLERANCE = 0.98  # of the window that is needed: rates are rounded
MOST_KINDS = 5  # of services that a plan shows
AB_CALLS, AB_CONCURRENCY, CLIENTS, CALLS_EACH = 1000, 10, 10, 100  # the guide's API Throughput Test

Options = dict[str, t.Any]
Span = tuple[float, float]


def make_plan(options: Options) -> dict[str, t.Any]:
    """The plan as data, from the arguments of the module ``plan``: what, how long, how many samples, what to expect."""
    return {
        "services": options["services"],
        "replicas": options["replicas"],
        "containers": options["containers"],
        "seconds": {name: [round(end, 1) for end in span] for name, span in durations(options).items()},
        "samples": samples(options),
        "notes": notes(options),
    }


def durations(options: Options) -> dict[str, Span]:
    """Seconds that each phase should take, shortest and longest, and their total."""
    services, containers = options["services"], options["containers"]
    factor = max(options["clock_factor"], 0.001)
    at_once = min(max(options["create_concurrency"], 1), 4)  # Raft commits concurrent creates together, up to a point
    planned = services / options["create_rate"] if options["create_rate"] else 0.0
    create = (max(planned, services * CREATE[0] / at_once), max(planned, services * CREATE[1] / at_once))
    timers = (SCHEDULER_TICK + WORKER_POLL + HEARTBEAT) / factor
    scans = 0.0 if options["costs"] == "ideal" else 4 * services * containers * SCAN
    running = (0.0, timers + containers * SCHEDULE + scans)
    if options["real_workers"]:
        low, high = _each(options)
        running = _earlier(options, "await", timers) or (containers * low, running[1] + containers * high)
    running = (min(running[0], options["await_deadline"]), min(running[1], options["await_deadline"]))
    calls = options["latency_calls"]
    spans: dict[str, Span] = {"create": create, "await": running}
    if options.get("fault"):
        spans = {"create": create, "recovery": fault_plans.recovering(options["fault"], factor, containers * SCHEDULE)}
    elif options["scenario"] == "api-throughput":
        closed = calls_in_turn(AB_CALLS + CLIENTS * CALLS_EACH)
        wider = (SCHEDULER_TICK / factor, 2 * SCHEDULER_TICK / factor)  # loops with more calls outstanding
        both = _seconds(options) + _beforehand(options) + options["latency_warm_up"]  # it warms up for each kind
        spans["throughput"] = (closed[0] + wider[0] + both, closed[1] + wider[1] + both)
    elif "latency" not in PHASES[options["scenario"]]:
        pass
    elif options["latency_concurrency"]:
        low, high = calls_in_turn(calls)
        spans["latency"] = (low + _beforehand(options), high + _beforehand(options))
    else:
        spans["latency"] = (_seconds(options) + _beforehand(options),) * 2
    if options["scenario"] == "soak":
        churn = 30.0 if options["churn"] else 0.0  # a churn that has begun is brought to its end
        held = (options["hold"], options["hold"] + churn)
        spans = {name: span for name, span in spans.items() if name != "latency"} | {"hold": held} | spans
    if options["scenario"] == "leak-detection":
        spans = {name: (options["rounds"] * low, options["rounds"] * high) for name, (low, high) in spans.items()}
        spans["settle"] = (options["settle"], options["settle"] + 30 * options["rounds"])
        containers *= options["rounds"]
    if not options["keep"]:
        deletes = services * CREATE[0]
        spans["cleanup"] = _earlier(options, "cleanup", 2 * RECONCILER_TICK / factor) or (
            deletes + RECONCILER_TICK / factor + containers * PURGE[0],
            deletes + 2 * RECONCILER_TICK / factor + containers * PURGE[1],
        )
    spans["total"] = (sum(low for low, high in spans.values()), sum(high for low, high in spans.values()))
    return spans


def _each(options: Options) -> Span:
    """Seconds that a real worker takes for a container, where no earlier run tells."""
    at_hand = options["image_at_hand"]
    return (COLD if at_hand is False else WARM)[0], (WARM if at_hand else COLD)[1]


def _earlier(options: Options, phase: str, fixed: float) -> Span | None:
    """What earlier runs tell of a phase, of which up to ``fixed`` s do not depend on the number of containers."""
    if options["scenario"] == "leak-detection":
        return None
    containers = options["services"] * options["replicas"]
    found = []
    for run in options["earlier"]:
        if phase in run:
            part = min(fixed, run[phase])
            found.append(part + (run[phase] - part) * containers / run["containers"])
    return (min(found) / LIKE, max(found) * LIKE) if found else None


def _assumed(options: Options) -> str:
    """What the plan takes for granted of real workers."""
    if not options["real_workers"]:
        return ""
    if options["earlier"]:
        runs = _count(len(options["earlier"]), "earlier run")
        return f"that containers start and stop as fast as in {runs} of this cluster"
    low, high = _each(options)
    known = {True: "already pulled", False: "still to pull", None: "pulled or not"}[options["image_at_hand"]]
    each = f"{number(low)} to {number(high)} s for each container"
    return f"that a worker takes {each}, with the image {known}; the next plan uses the times of this run"


def _seconds(options: Options) -> float:
    """For how long planned calls are sent."""
    return lasting(options["latency_arrivals"], options["latency_rate"], options["latency_calls"])


def _beforehand(options: Options) -> float:
    """For how long calls are sent before those that count."""
    return float(options["latency_calibration"] + options["latency_warm_up"])


def _rises(options: Options) -> bool:
    """Whether the calls become more, so that no limit is for all of them."""
    return _plans_calls(options) and options["latency_arrivals"] in RISING


def _plans_calls(options: Options) -> bool:
    """Whether the run sends calls by plan, whose response times are judged."""
    phases = PHASES[options["scenario"]]
    return "throughput" in phases or ("latency" in phases and not options["latency_concurrency"])


def room(services: int, replicas: int, calls: int) -> int:
    """MB that the results of a run may take: a sample of each call, create and container, a journal, and a reserve."""
    samples = calls * 60 + services * 1500 + services * replicas * 300
    return 20 + samples // 1_000_000


def room_held(seconds: float, replaced: float, processes: int, profiled: int) -> int:
    """MB more that a load takes which is held for so long: a line of each process each second, or 7200 in all, its
    profiles, and the journal of ``replaced`` services."""
    samples = processes * min(seconds, 7200.0) * 150  # with what the managers' pages tell
    return math.ceil((samples + profiled * 30 * PROFILE + replaced * 700) / 1_000_000) if seconds else 0


def replaced(services: int, churn: float, hold: float, interval: float) -> int:
    """How many of its services a load replaces that is held, with a churn of so many percent each ``interval``."""
    share = max(1, round(churn * services / 100)) if churn else 0
    return share * max(0, math.ceil(hold / interval) - 1)


def calls_in_turn(calls: int) -> Span:
    """Seconds that so many calls take where nothing but the manager limits them."""
    return calls * CALL[0], calls * CALL[1]


def samples(options: Options) -> list[dict[str, t.Any]]:
    """For every objective on a percentile: how many samples it will have, and needs for the bound that decides."""
    # How many the planned calls of api-throughput are, their rate will tell.
    by_plan = _plans_calls(options) and options["scenario"] != "api-throughput" and not _rises(options)
    counts = {
        **({"latency": options["latency_calls"]} if by_plan else {}),
        "await": options["containers"],
        "create": options["services"],
    }
    found = []
    for row in options["objectives"]:
        statistic, phase = str(row.get("statistic", "")), str(row.get("path", "")).partition(".")[0]
        needed = samples_needed(statistic, str(row.get("direction")))
        elsewhere = row.get("scenarios") and options["scenario"] not in row["scenarios"]
        if needed == 1 or phase not in counts or elsewhere:
            continue
        exact, label = bool(row.get("exact")), row.get("label") or row.get("id")
        apart = _apart(options, row) if row.get("each") else {"": 1.0}
        for method, share in apart.items():
            count = round(share * counts[phase])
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


def notes(options: Options) -> list[str]:
    """What a person should know before it happens."""
    containers = options["containers"]
    if options["scenario"] == "leak-detection":
        containers *= options["rounds"]
    found = list(options["notes"])
    if options["keep"]:
        found.append("The services stay (keep): run cleanup.yml when you no longer need them.")
    else:
        found.append(
            f"Warren keeps the container records of deleted services. The run removes its own (about {containers}) and "
            "counts what is left."
        )
    if any(kind["own"] for kind in options["kinds"]):
        found.append(
            "Warren passes neither the environment nor the command of a service to its containers: they run what their "
            "image says."
        )
    if options["scenario"] == "leak-detection" and options["rounds"] < 3:
        found.append(
            "One round shows only a difference. Telling a leak from chance takes at least two, and better three "
            "(warren_load_rounds)."
        )
    if _rises(options):
        found.append(
            "The rate of calls rises (warren_load_latency_arrivals), so latency is reported for each rate but not "
            "judged: the limits are for one rate."
        )
    elif _plans_calls(options) and _seconds(options) < TOLERANCE * options["latency_window"]:
        found.append(
            f"API latency p99 can fail but not pass: {span_text((_seconds(options),) * 2)} of calls are too short. "
            f"Seeing each of Warren's timers four times takes {span_text((options['latency_window'],) * 2)} "
            "(warren_load_latency_seconds)."
        )
    if "hold" not in PHASES[options["scenario"]] and _plans_calls(options) and _seconds(options) < STEADY:
        found.append(
            f"Memory growth is not judged: that takes {STEADY:.0f} s of steady load. soak.yml holds a load for as long "
            "as you like."
        )
    if options["scenario"] == "soak" and options["hold"] < STEADY:
        found.append(
            f"Memory growth is not judged: that takes {STEADY:.0f} s of steady load. Hold it for longer "
            "(warren_load_hold)."
        )
    if options["scenario"] == "soak" and options["churn"] and not options["churn_purge"]:
        found.append(
            f"Each replaced service leaves its {_count(options['replicas'], 'container record')} behind, which add up "
            "to more than the load that is held (warren_load_churn_purge is false)."
        )
    if 0 < options["create_rate"] <= 1 and not options.get("fault"):
        found.append(
            f"Services are created at {number(options['create_rate'])}/s as asked (warren_load_create_rate), which is "
            "no more than the target of Service creation: plan a higher rate to have it judged."
        )
    if options["latency_concurrency"] and options["scenario"] == "load":
        found.append(
            "Latency is measured in a closed loop (warren_load_latency_concurrency), which hides stalls: it is "
            "reported, and not judged."
        )
    if options["scenario"] == "scheduler-burst" and options["create_concurrency"] < options["services"]:
        found.append(
            f"The creates come {options['create_concurrency']} at a time and not all {options['services']} at once: a "
            "larger warren_load_create_concurrency makes a steeper burst."
        )
    if options.get("fault"):
        found += fault_plans.meaning(options["fault"])
    if not options["workers"]:
        found.append("No worker is ready: no container will be created, and none will run.")
    if (
        containers > HEAVY_NODE
        and options["workers"]
        and options["heartbeats"] == "full"
        and options["costs"] != "ideal"
    ):
        found.append(
            f"Warren puts the {containers} containers on one node. With more than about {HEAVY_NODE} its heartbeats "
            "miss their deadline of 5 s, and the run may time out."
        )
    found += [
        f"{entry['label']} will have {entry['n']} {entry['of']} and needs {entry['needed']} for an upper bound: "
        "it can fail but not pass."
        for entry in samples(options)
        if not entry["enough"]
    ]
    return found


def span_text(span: t.Sequence[float]) -> str:
    """Seconds as a person plans with them: ``5 s``, ``10 to 23 s``, ``2 to 5 min``."""
    low, high = span
    if high >= 180:
        low, high, unit = low / 60, high / 60, "min"
    else:
        unit = "s"
    shortest, longest = number(_rounded(low)), number(_rounded(high))
    return f"{longest} {unit}" if shortest == longest else f"{shortest} to {longest} {unit}"


def plan_facts(options: Options, plan: dict[str, t.Any]) -> list[tuple[str, str]]:
    """The plan as (name, text) pairs, in the order in which they are shown."""
    marks, seconds = options["marks"], plan["seconds"]
    managers, workers = len(options["managers"]), options["workers"]
    kind = " (simulator)" if "simulator" in marks else ""
    hollow = "hollow " if "hollow" in marks else ""
    at_a_time = options["create_concurrency"]
    order = "one after another" if at_a_time == 1 else f"{at_a_time} at a time"
    if options["create_rate"]:
        order = f"planned at {number(options['create_rate'])}/s, {order if at_a_time == 1 else 'at most ' + order}"
    facts = [
        ("Cluster", f"{options['cluster']}: " if options["cluster"] else ""),
        ("Creates", f"{_size(options)} = {plan['containers']} containers, {order}"),
        ("Image", "" if options["kinds"] else options["image"]),
        ("Needs", _needs(options["memory"])),
        ("Fault", fault_plans.what(options["fault"]) if options.get("fault") else ""),
        ("Holds", _holds(options)),
        ("Repeats", _repeats(options)),
        ("Measures", "" if options["scenario"] == "leak-detection" else _measures(options)),
        ("Warm-up", _before(options)),
        ("Covers", _sees(options)),
        ("Profiles", _profiles(options["profiles"])),
    ]
    facts[0] = ("Cluster", f"{facts[0][1]}{_count(managers, 'manager')}{kind}, {_count(workers, hollow + 'worker')}")
    parts = [f"{name} {span_text(span)}" for name, span in seconds.items() if name != "total"]
    facts.append(("Duration", f"about {span_text(seconds['total'])}: {', '.join(parts)}"))
    facts.append(("Assumes", _assumed(options)))
    factor = max(options["clock_factor"], 0.001)
    timers = (
        ("scheduler", SCHEDULER_TICK),
        ("worker poll", WORKER_POLL),
        ("heartbeat", HEARTBEAT),
        ("reconciler", RECONCILER_TICK),
    )
    facts.append(("Warren's timers", ", ".join(f"{name} {number(seconds / factor)} s" for name, seconds in timers)))
    facts += [(entry["label"], _sample_text(entry)) for entry in plan["samples"]]
    facts.append(("Results", options["results_path"]))
    return [(name, text) for name, text in facts if text]


def _size(options: Options) -> str:
    """``50 services x 3``, or with kinds: ``50 services, 30 of docker.io/library/nginx:alpine x 3, 20 of ...``."""
    kinds = [f"{kind['services']} of {kind['image']} x {kind['replicas']}" for kind in options["kinds"]]
    if not kinds:
        return f"{options['services']} services x {options['replicas']}"
    more = f" and {len(kinds) - MOST_KINDS} kinds more" if len(kinds) > MOST_KINDS else ""
    return f"{options['services']} services, {', '.join(kinds[:MOST_KINDS])}{more}"


def _needs(memory: dict[str, t.Any]) -> str:
    """Memory of real containers, which Warren places on one node."""
    if not memory:
        return ""
    return f"{memory['needed']} MB for containers on {memory['name']}, which has {memory['available']} MB"


def _profiles(profiles: dict[str, t.Any]) -> str:
    managers, workers = (profiles.get(kind, 0) for kind in ("managers", "workers"))
    if not managers + workers:
        return ""
    whose = [_count(number, kind) for number, kind in ((managers, "manager"), (workers, "worker")) if number]
    interval = f", every {number(profiles['interval'])} s" if profiles["interval"] else ""
    cpu = f"; {number(profiles['seconds'])} s of the managers' CPU" if managers else ""
    return f"heap and goroutines of {' and '.join(whose)} before{interval} and after{cpu}"


def _holds(options: Options) -> str:
    """How long a soak holds its load, and what it replaces meanwhile."""
    if options["scenario"] != "soak":
        return ""
    told = f"that load for {span_text((options['hold'],) * 2)}"
    if options["churn"]:
        share = max(1, round(options["churn"] * options["services"] / 100))
        each = span_text((options["churn_interval"],) * 2)
        told += f", replacing {_count(share, 'service')} each {each}, {_replaced(options)} in all"
    return told


def _replaced(options: Options) -> int:
    return replaced(options["services"], options["churn"], options["hold"], options["churn_interval"])


def _repeats(options: Options) -> str:
    """How often leak detection creates and deletes its load."""
    if options["scenario"] != "leak-detection":
        return ""
    each = span_text((options["settle"] / options["rounds"],) * 2)
    rounds = _count(options["rounds"], "time")
    return f"that {rounds}: deletes it as a user does, lets the cluster settle for {each}, and looks what is left"


def _measures(options: Options) -> str:
    mix = [word.partition(":")[::2] for word in options["latency_methods"]]
    methods = mix[0][0] if len(mix) == 1 else ", ".join(f"{name} x {parts or 1}" for name, parts in mix)
    calls, rate, at_a_time = options["latency_calls"], options["latency_rate"], options["latency_concurrency"]
    if options["scenario"] == "scheduler-burst":
        return (
            "when the scheduler gave each container a node, tick by tick, by the leader's clock, and when it was seen "
            "running"
        )
    if options.get("fault"):
        rate = options["fault"]["probe_rate"]
        what = (
            f"writes, reads and the leader of every manager, each {number(rate)} times a second (to within "
            f"{1000 / rate:.0f} ms); nodes and containers; afterwards every acknowledged create"
        )
    elif options["scenario"] == "api-throughput":
        what = (
            f"{AB_CALLS} calls of {methods}, {AB_CONCURRENCY} at a time on one connection; {CLIENTS} clients x "
            f"{CALLS_EACH} calls on connections of their own; then calls planned at half of the rate that is held"
        )
    elif at_a_time:
        what = f"{calls} calls of {methods}, {at_a_time} at a time"
    else:
        what = f"{calls} calls of {methods} {rate_text(options['latency_arrivals'], rate)}"
    return f"{what}, from {options['generator']}"


def _before(options: Options) -> str:
    """What is called before the first call that counts."""
    if not {"latency", "throughput"} & {*PHASES[options["scenario"]]}:
        return ""
    told = []
    if seconds := options["latency_calibration"]:
        told.append(f"{number(seconds)} s of calls to a dummy server, to calibrate {options['generator']}")
    if seconds := options["latency_warm_up"]:
        told.append(f"{number(seconds)} s to warm up")
    return "; ".join(told)


def _sees(options: Options) -> str:
    """What the planned calls see of the server's clock."""
    if not _plans_calls(options):
        return ""
    factor = options["clock_factor"] if "simulator" in options["marks"] else 1.0
    seconds = _seconds(options)
    return f"{span_text((seconds,) * 2)} of calls: {cycles_seen(seconds, factor)}"


def _sample_text(entry: dict[str, t.Any]) -> str:
    have = f"{entry['n']} {entry['of']}"
    if entry["exact"]:
        return f"{have}, all of them counted"
    if not entry["enough"]:
        return f"{have}, too few: {entry['needed']} give an upper bound"
    if entry["statistic"] == "p99" and entry["n"] < SHARP_P99:
        return f"{have}, enough for an upper bound ({entry['needed']}); {SHARP_P99} give a tight one"
    return f"{have}, enough (an upper bound takes {entry['needed']})"


def _count(count: int, thing: str) -> str:
    return f"{count} {thing}{'' if count == 1 else 's'}"


def _rounded(value: float) -> float:
    return round(value) if value >= 1 else round(value, 1)
