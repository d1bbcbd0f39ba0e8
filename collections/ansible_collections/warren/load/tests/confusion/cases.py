# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a verdict has to be, written down before any run."""

from __future__ import annotations

import dataclasses
import math
import typing as t

from .contention import Host
from .worlds import World, run
from .wrong_replies import Lists

SCALES = ("small", "medium")
PASS, FAIL, OPEN, VOID, UNKNOWN = "pass", "fail", "inconclusive", "invalid", "not judged"
NOT_FAILED = (PASS, OPEN, VOID)
GREEN = {"exit code": ("0",)}


@dataclasses.dataclass(frozen=True)
class Case:
    """A defect, and the verdicts that are right for each objective it touches; no other may fail.

    ``finding``: words of one that has to be there. ``scales``: where the defect can be told at all.
    """

    name: str
    world: World
    right: t.Mapping[str, tuple[str, ...]] = dataclasses.field(default_factory=dict)
    finding: str = ""
    scales: tuple[str, ...] = SCALES

    @property
    def clean(self) -> bool:
        """Whether nothing is wrong, so that any alarm is a false one."""
        return self.name in (
            "lists beside creates and deletes",
            "a follower is 2 s behind",
            "nothing",
            "one 0.3 s stall in the creates, and one in the deletes",
            "stalls at random moments",
            "no leak",
            "the scheduler ticks every second",
        )


P99 = "api-latency-p99"
BY_SCHEDULER, BY_METRICS = "period of the scheduler", "period of the metrics collector"
BY_HEALTH = "period of container health checks"
SCHEDULER, CREATION, PERIOD = "scheduler-latency", "service-creation", "scheduler period"
PERIODIC = "periodic-stall"
WRONG = "wrong-replies"
CASES = (
    Case(
        "nothing",
        World(),
        {P99: (PASS,), "api-latency-p50": (PASS,), SCHEDULER: (PASS,), CREATION: (PASS,), PERIOD: ("5 s",), **GREEN},
    ),
    Case("the scheduler ticks every second", World(tick=1.0), {SCHEDULER: (PASS,), **GREEN}),
    Case("the scheduler ticks every 9 s", World(tick=9.0), {SCHEDULER: (PASS,), PERIOD: ("9 s",)}, scales=("small",)),
    Case("the scheduler ticks every 13 s", World(tick=13.0), {SCHEDULER: (FAIL,), PERIOD: ("13 s",)}),
    Case("the scheduler ticks every 20 s", World(tick=20.0), {SCHEDULER: (FAIL,), PERIOD: ("20 s",)}),
    Case("the same on a busy host", World(tick=20.0, starved=0.6), {SCHEDULER: (FAIL,)}),
    Case("the scheduler slows to 20 s in mid-run", World(later_tick=20.0), {SCHEDULER: (FAIL,)}),
    Case("the scheduler stops in mid-run", World(later_tick=math.inf), {SCHEDULER: (FAIL,)}),
    Case(
        "reads wait for a lock that a create holds for 0.8 s",
        World(lock=0.8),
        {P99: (FAIL,), "reads-during-create-p99": (FAIL,), "reads-during-create-p50": (FAIL,)},
    ),
    Case(
        "reads wait for a lock that a delete holds for 0.8 s",
        World(delete_lock=0.8),
        {"reads-during-delete-p99": (FAIL,), "reads-during-delete-p50": (FAIL,)},
    ),
    Case(
        "one 0.3 s stall in the creates, and one in the deletes",
        World(hiccup=0.3),
        {f"reads-during-{write}-{q}": (PASS,) for write in ("create", "delete") for q in ("p50", "p99")} | GREEN,
    ),
    Case("creates take 3 s after the first burst", World(slow_create=3.0), {CREATION: (FAIL,)}),
    Case("creates take 6 s from mid-run on", World(slow_create=6.0, slow_from=0.5), {CREATION: (FAIL,)}),
    Case("stalls at random moments", World(freeze=0.1, irregular=4.0), {P99: (PASS, OPEN)}),
    Case("1 s freeze every 5 s", World(freeze=1.0, every=5.0), {P99: (FAIL,)}, BY_SCHEDULER),
    Case("1 s freeze every 15 s", World(freeze=1.0, every=15.0), {P99: (FAIL,)}, BY_METRICS),
    Case("1.5 s freeze every 30 s", World(freeze=1.5, every=30.0), {P99: (FAIL,)}, BY_HEALTH),
    Case("0.3 s freeze every 3 s", World(freeze=0.3, every=3.0), {P99: (PASS,)}, "period of the workers' poll"),
    Case("0.5 s freeze every 5 s", World(freeze=0.5, every=5.0), {P99: (PASS,)}, BY_SCHEDULER),
    Case("0.5 s freeze every 10 s", World(freeze=0.5, every=10.0), {P99: (PASS,)}, "period of the reconciler"),
    Case("0.5 s freeze every 15 s", World(freeze=0.5, every=15.0), {P99: (PASS,)}, BY_METRICS),
    Case(
        "calls take 31 times longer for 0.8 s every 15 s",
        World(freeze=0.8, every=15.0, slower=31.0),
        {P99: (PASS,)},
        BY_METRICS,
    ),
    Case("0.5 s freeze every 30 s", World(freeze=0.5, every=30.0), {P99: (PASS,)}, BY_HEALTH),
    Case("0.5 s freeze every 60 s", World(freeze=0.5, every=60.0), {P99: (PASS, OPEN)}, "Every 60 s", ("medium",)),
    # Slow commits show in the rate at which the burst is placed. They add little to the latency of a single service.
    Case("commits take 20 times as long", World(commit=0.08), {SCHEDULER: (PASS,)}, "", ("medium",)),
    Case("a lost write", World("leader-loss", lost=1), {"lost-writes": (FAIL,)}),
    Case("a doubled write", World("leader-loss", doubled=1), {"lost-writes": (FAIL,)}),
    Case("cleanup that left a record", World(left=1), {"no-leftover": (FAIL,)}),
    Case("dropped heartbeats", World(silent=0.1), {"containers-running": (FAIL,)}),
    Case("a manager crashed and was started again", World(restarts=1), {"process-stability": (FAIL,)}),
    Case("no leak", World("leak-detection"), {"leaked-heap": (PASS,), **GREEN}),
    Case("a leak of 10 KB a service", World("leak-detection", leak=10.0), {"leaked-heap": (FAIL,)}),
    # Warren's own heap varies by 0.4 MB: that hides such a leak from six rounds, and nobody may say that there is none.
    Case(
        "the same in a heap that varies by 0.4 MB",
        World("leak-detection", leak=10.0, varies=130.0),
        {"leaked-heap": (FAIL, OPEN)},
    ),
    Case("a cache of 12 MB that fills", World("leak-detection", cache=12.0), {"leaked-heap": (PASS, OPEN), **GREEN}),
    Case(
        "5 % of the calls time out",
        World(timed_out=0.05),
        {P99: (UNKNOWN,), "exit code": ("2",), "calls-answered": (FAIL,)},
    ),
    Case(
        "the generator is saturated",
        World(paused=0.3, pause=0.1, run_delay=300.0),
        {P99: NOT_FAILED, "api-latency-p50": NOT_FAILED},
    ),
    Case(
        "the host is busy",
        World(paused=0.4, pause=0.4, run_delay=400.0, pressure=97.0),
        {P99: NOT_FAILED, "api-latency-p50": NOT_FAILED},
    ),
    Case(
        "a slow server and a busy generator",
        World(service_time=0.3, spread=0.8, paused=0.3, pause=0.1, run_delay=300.0),
        {P99: (FAIL,), "api-latency-p50": (FAIL,)},
    ),
    Case("stopped for 1 s every 15 s on a busy host", World(model=Host(0.4, 0.0)), {P99: (FAIL,)}),
    Case("blocked for 1 s every 15 s on a busy host", World(model=Host(0.4, 0.4)), {P99: (FAIL,)}),
    Case("starved for 1 s every 15 s on a busy host", World(model=Host(0.4, 1.5)), {P99: (VOID,)}),
    Case("starved for 1 s every 15 s on an idle host", World(model=Host(0.01, 1.0)), {P99: (VOID,)}),
    Case("the CPU is stolen for 1 s every 15 s", World(model=Host(0.01, 1.0, stolen=True)), {P99: (VOID,)}),
    Case(
        "5 % of the calls are refused on a starved host",
        World(model=Host(1.5, 3.0, refused=0.05)),
        {P99: (UNKNOWN, VOID), "calls-answered": (FAIL,)},
    ),
    Case("lists beside creates and deletes", World(model=Lists()), {WRONG: (PASS,)}),
    Case("a follower is 2 s behind", World(model=Lists(lag=2.0, follower=True)), {WRONG: (PASS,)}),
    Case("the leader's lists are 2 s old", World(model=Lists(lag=2.0)), {WRONG: (FAIL,)}),
    Case("10 % of the lists are empty", World(model=Lists("empty", 0.1)), {WRONG: (FAIL,)}),
    Case("1 % of the lists lack a service", World(model=Lists("short", 0.01)), {WRONG: (FAIL,)}),
    Case("1 % of the lists repeat a service", World(model=Lists("doubled", 0.01)), {WRONG: (FAIL,)}),
    Case("1 % of the lists have a wrong field", World(model=Lists("field", 0.01)), {WRONG: (FAIL,)}),
    Case("the leader's clock was set back", World(stepped=20.0), {"scheduler-latency": (UNKNOWN,)}),
    Case(
        "the sampler was killed",
        World(unseen_managers=True),
        {"manager-memory": (UNKNOWN,), "process-stability": (UNKNOWN, FAIL)},
    ),
    Case("half of the workers were not seen", World(unseen_workers=True), {"worker-memory": (UNKNOWN,)}),
)


def wrong(case: Case, verdicts: t.Mapping[str, str], findings: t.Collection[str]) -> str:
    """What is wrong with the verdicts of a run, in a few words; empty where they are right."""
    for name, right in case.right.items():
        if verdicts.get(name) not in right:
            return f"{name}: {verdicts.get(name)}"
    for name, verdict in verdicts.items():
        if name not in case.right and (verdict == FAIL or (case.clean and verdict == VOID)):
            return f"{name}: {verdict}"
    if case.clean and any(PERIODIC in finding for finding in findings):
        return f"finding {PERIODIC}"
    told = not case.finding or any(case.finding in finding for finding in findings)
    return "" if told else f"no finding {case.finding}"


def judged(number: int, scale: str, seeds: t.Sequence[int]) -> list[dict[str, t.Any]]:
    """What became of one case with each of the seeds."""
    case = CASES[number]
    return [
        {"case": case.name, "scale": scale, "seed": seed, "wrong": wrong(case, *run(case.world, scale, seed))}
        for seed in seeds
    ]
