# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import collections

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.phases.await_report import add_tick_intervals
from ansible_collections.warren.load.plugins.module_utils.generator.timing.probe_results import Probe, measurements
from ansible_collections.warren.load.plugins.module_utils.records.measurements.calls import ProbeServices
from ansible_collections.warren.load.plugins.module_utils.records.measurements.services import CreateResult
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number, summary
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.probe_figures import with_overall_rates
from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold


def load(scheduling=2.0, concurrency=1):
    return {
        "create": {"services": 50, "concurrency": concurrency, "rate": number(400.0, "1/s", 50)},
        "await": {"scheduling_latency": add_tick_intervals(summary([scheduling] * 150, "s"), 1)},
    }


def step(wait=4.0, create=0.001):
    placed = None if wait is None else 100.0 + wait
    return {"probes": measurements([Probe("p", 0.0, create, id="a", created=100.0, placed=placed, polled=36.0)])}


def with_probes(measured, probing):
    """Fold a load's measurements with those of steps that may have created probe services."""
    *loading, last = built_in_steps("load")
    keys = [f"latency-{place}" for place in range(len(probing))]
    records = {key: {"measurements": figures} for key, figures in [*measured.items(), *zip(keys, probing, strict=True)]}
    found = fold([*loading, *(last | {"key": key} for key in keys)], records, {})["measurements"]
    return {name: found[name] for name in ("create", "await") if name in found}


def test_without_probes_nothing_is_added():
    assert with_probes(load(), [{}, {"probes": None}, {"planned": None}]) == load()
    assert with_probes({}, [step()]) == {}


@pytest.mark.parametrize(("burst", "waits", "worst"), [(2, [4], 4), (12, [4], 4), (2, [19, 4], 19), (2, [4, 19], 19)])
def test_the_worst_probe_of_every_step_counts_but_not_the_burst(burst, waits, worst):
    steps = [{"planned": step(waits[0])}, *map(step, waits[1:])]
    waited = with_probes(load(burst), steps)["await"]
    assert waited["overall_scheduling_latency"]["p99"]["value"] == worst
    assert waited["scheduling_latency"]["p99"]["value"] == burst


def test_a_gap_or_a_lower_bound_carries_over_to_the_worst():
    measured = load(60.0)
    assert with_probes(measured, [step(None)])["await"]["overall_scheduling_latency"]["p99"]["at_least"]
    measured["await"]["scheduling_latency"]["p99"] |= {"value": 1.0, "complete": False, "coverage": "a clock was set"}
    measured["await"]["unscheduled"] = number(1, "containers")
    p99 = with_probes(measured, [step()])["await"]["overall_scheduling_latency"]["p99"]
    assert (p99["value"], p99["complete"], p99["coverage"]) == (4.0, False, "a clock was set")


@pytest.mark.parametrize(("create", "concurrency", "rate"), [(0.001, 1, 400), (4.0, 1, 0.25), (4.0, 10, 2.5)])
def test_the_lower_creation_rate_counts(create, concurrency, rate):
    found = with_probes(load(concurrency=concurrency), [step(), step(create=create)])["create"]
    assert (found["overall_rate"]["value"], found["rate"]["value"]) == (rate, 400)


def test_the_fold_adds_the_overall_figures():
    records = {name: {"measurements": figures} for name, figures in (load() | {"latency": step(19.0)}).items()}
    waited = fold(built_in_steps("load"), records, {})["measurements"]["await"]
    assert waited["overall_scheduling_latency"]["p99"]["value"] == 19.0


@pytest.mark.parametrize(
    ("scenario", "keys"),
    [
        ("load", ["latency"]),
        ("soak", ["latency"]),
        ("api-throughput", ["throughput"]),
        ("scheduler-burst", ["await"]),
        ("leak-detection", ["await-3"]),
        ("leader-loss", []),
    ],
)
def test_which_steps_probe(scenario, keys):
    assert [planned["key"] for planned in built_in_steps(scenario, {"rounds": 3}) if planned["probes"]] == keys


@pytest.mark.parametrize(
    ("changes", "count"),
    [
        ({}, 20),
        ({"latency_rate": 1.0}, 40),
        ({"latency_rate": 20 * 1000 / 60, "clock_factor": 20.0}, 20),
        ({"latency_rate": 1000.0}, 1),
        ({"latency_concurrency": 4}, 1),
        ({"probe_services": 7}, 7),
        ({"probe_services": 0}, 0),
        ({"step": {"phase": "latency"}}, 0),
    ],
)
def test_how_many_probes_a_step_gets(changes, count):
    options = {
        "step": {"phase": "latency", "probes": True},
        "latency_arrivals": "poisson",
        "latency_calls": 1000,
        "latency_rate": 1000 / 60,
        "latency_concurrency": 0,
        "clock_factor": 1.0,
        "probe_services": None,
        "images": ["pause"],
    }
    options = collections.defaultdict(lambda: None, options | changes)
    options["step"].setdefault("probes", False)
    assert PHASES[options["step"]["phase"]].arguments(options).get("probes", 0) == count


def test_creates_that_were_killed_get_no_overall_rate():
    assert with_overall_rates(CreateResult(services=5), [ProbeServices(create_rate={"value": 2.0})]) == {"services": 5}
