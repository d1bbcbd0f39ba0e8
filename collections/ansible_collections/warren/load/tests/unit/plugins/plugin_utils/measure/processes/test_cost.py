# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cost of a call, from made-up calls and counters whose true cost is known."""

from __future__ import annotations

import bisect
import random
import re
import typing as t

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine.answers import Answers, answers
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import Recording
from ansible_collections.warren.load.plugins.module_utils.node.sampler import counters
from ansible_collections.warren.load.plugins.module_utils.records.audit import RunAudit
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.report.sections import sections
from ansible_collections.warren.load.plugins.plugin_utils.run.end import fold
from ansible_collections.warren.load.tests.support.clocks import converted_rows
from ansible_collections.warren.load.tests.support.observations import observations_of
from ansible_collections.warren.load.tests.support.process_measures import cost_per_call

START = 1_800_000_000.0
CLOCKS = {"node": 0.0}
CPU, ALLOCATED = 1.2, 80.0  # ms and KB for each call


def step(seed: int = 1, start: float = START, seconds: float = 15, rate: float = 200) -> tuple[dict, list[float]]:
    """The measurements of Poisson calls, and when each was answered."""
    chance, recording = random.Random(seed), Recording()
    recording.origin, sent = start, 0.0
    while (sent := sent + chance.expovariate(rate)) < seconds:
        recording.add(len(recording), sent, sent, sent + 0.002)
    return {"answers": answers(recording)}, [start + done for done in recording.done]


def manager(done: list[float], share: float = 1, ahead: float = 0, phase: float = 0.3, **more: t.Any) -> dict:
    """The row of a manager that spends ``share`` of CPU and ALLOCATED on each call, and is read every 1 and 5 s."""
    done = sorted(done)

    def text(each: float, interval: int) -> str:
        moments = [START + phase + second for second in range(-10, more.get("until", 70), interval)]
        readings = {when + ahead: 7 + share * each * bisect.bisect(done, when) for when in moments}
        return counters.encode(readings, more.get("restarts", ()))

    return {
        "name": "m",
        "host": "node",
        "counters": {"cpu": text(CPU / 1e3, 1), "allocated": text(ALLOCATED * 1024, 5)},
    }


def values(found: dict) -> tuple[float | None, float | None]:
    return found["cpu_per_call"]["value"], found["allocated_per_call"]["value"]


def test_the_error_is_far_below_one_percent() -> None:
    for seed in range(40):
        calls, done = step(seed)
        found = cost_per_call([calls], [manager(done, phase=seed / 8)], 1, CLOCKS)
        assert values(found) == pytest.approx((CPU, ALLOCATED), rel=0.004)
    assert (found["cpu_per_call"]["unit"], found["allocated_per_call"]["unit"], found["unknown"]) == ("ms", "KB", {})


def test_a_burst_of_answers_is_placed_in_time() -> None:
    """A server stalls for 0.5 s, and then answers all at once."""
    recording = Recording()
    for index in range(3000):
        sent = index / 200
        recording.add(index, sent, sent, 5.53 if 5.0 < sent < 5.53 else sent + 0.002)
    found = Answers(answers(recording) or {})
    for last in (5.52, 5.54):
        assert found.between(0, last) == pytest.approx(sum(done <= last for done in recording.done), abs=10)


def test_managers_add_up_each_on_its_own_clock() -> None:
    calls, done = step()
    rows = [manager(done), *converted_rows([manager(done, 0.5, ahead=8.0) | {"host": "far"}], 8.0)]
    found = cost_per_call([calls], rows, 2, CLOCKS | {"far": 0.001})
    assert values(found) == pytest.approx((1.5 * CPU, 1.5 * ALLOCATED), rel=0.004)


def test_steps_pool_by_their_calls() -> None:
    (first, cheap), (second, dear) = step(), step(2, START + 30, rate=100)
    found = cost_per_call([first, second], [manager(cheap + dear * 3)], 1, CLOCKS)
    mean = (len(cheap) + 3 * len(dear)) / (len(cheap) + len(dear))
    assert values(found) == pytest.approx((mean * CPU, mean * ALLOCATED), rel=0.004)


def test_steps_side_by_side_are_not_charged_twice() -> None:
    (first, some), (second, others) = step(), step(2, START + 4)
    found = cost_per_call([first, second], [manager(some + others)], 1, CLOCKS)
    assert values(found) == pytest.approx((CPU, ALLOCATED), rel=0.004)


def test_failed_calls_are_no_answers() -> None:
    recording = Recording()
    for index in range(101):
        recording.add(index, index / 10, index / 10, index / 10 + 0.01, "refused" if index % 2 else None)
    assert Answers(answers(recording) or {}).between(-1, 11) == 50
    assert answers(Recording()) is None


CALLS, DONE = step()


@pytest.mark.parametrize(
    ("calls", "rows", "why"),
    [
        (CALLS, [], "nothing was sampled"),
        (CALLS, [manager(DONE, restarts=[START + 7])], "was restarted"),
        (CALLS, [manager(DONE, until=4)], "during"),
        (CALLS, [manager(DONE, share=0)], "did not advance"),
        (CALLS, [manager(DONE) | {"host": "other"}], "clock of other"),
        (CALLS, [manager(DONE) | {"counters": {"cpu": "1:x"}}], "could not be read"),
        (step(seconds=0.5)[0], [manager(DONE)], "not read twice"),
        (step(rate=3)[0], [manager(DONE)], "fewer than 100 calls"),
        (step(start=START - 500)[0], [manager(DONE)], "not read twice"),
        ({"answers": None}, [manager(DONE)], "did not record"),
    ],
)
def test_what_cannot_be_known_is_null(calls: dict, rows: list[dict], why: str) -> None:
    found = cost_per_call([calls], rows, 1, CLOCKS)
    assert values(found) == (None, None)
    assert [why in text for text in found["unknown"].values()] == [True, True]


def test_one_manager_without_a_page_leaves_only_the_cpu_time() -> None:
    silent = manager(DONE)
    silent["counters"]["allocated"] = ""
    assert values(cost_per_call([CALLS], [manager(DONE), silent], 2, CLOCKS)) == (
        pytest.approx(2 * CPU, 0.004),
        None,
    )


def test_a_counter_that_falls_begins_a_new_life() -> None:
    text = counters.encode({1.0: 5.0, 2.0: 6.0, 3.0: None, 4.0: 1.0, 5.0: 2.0, 6.0: 9.0}, [6.0])
    assert counters.decode(text) == [[(1, 5), (2, 6)], [(4, 1), (5, 2)], [(6, 9)]]


def folded(phase: str, listed: int = 1) -> dict:
    steps = [{"key": phase, "id": phase, "phase": phase, "merged": True, "separate": False}]
    records = {
        "preflight": {"managers": [{"name": "manager-1"}] * listed},
        phase: {"measurements": {"planned": CALLS} if phase == "throughput" else CALLS},
    }
    seen = observations_of(resources={"managers": [manager(DONE)]}, generator="node", managers=1)
    return fold.fold(steps, records, {}, seen)["measurements"]


@pytest.mark.parametrize("phase", ["latency", "throughput"])
def test_the_results_and_the_report_have_it(phase: str) -> None:
    measured = folded(phase)
    assert values(measured["cost"]) == pytest.approx((CPU, ALLOCATED), rel=0.004)
    assert "counters" not in measured["resources"]["managers"][0]
    document = {
        "run": {"marks": []},
        "environment": {},
        "audit": RunAudit(),
        "measurements": Measurements(cost=measured["cost"]),
        "judgement": {"objectives": []},
    }
    facts = [str(fact) for section in sections(document) for fact in section.facts]
    assert sum(bool(re.search(r"Cost per Call.*1\.2ms CPU, (79|80)[.\d]*KB allocated", fact)) for fact in facts) == 1


def test_an_endpoint_does_not_stand_for_all_managers() -> None:
    assert folded("latency", listed=3)["cost"]["unknown"]["cpu_per_call"] == "1 of 3 managers were sampled"
