# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler.sampler import IN_MANAGER
from ansible_collections.warren.load.plugins.module_utils.records.unreadable import Unreadable
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import process_figures
from ansible_collections.warren.load.tests.support.process_measures import annotate_peaks, merge_sampler_results


def rate(value, low, high):
    return {"value": value, "unit": "MB/min", "low": low, "high": high, "n": 40}


def process(name, kind="manager", peak=30.0, **rest):
    return {
        "name": name,
        "kind": kind,
        "host": "kernel-name",
        "rss_peak": {"value": peak, "unit": "MB", "low": None, "high": None, "n": 42},
        "restarts": 0,
        "ended": False,
        "log": {"error": 1, "warning": 2, "first_error": "x", "first_warning": "y"},
        "growth": {"rate": rate(1.0, 0.5, 1.5), "window": None, "needs": None, "why": ""},
        **rest,
    }


def answer(*rows, host="node-1", unavailable=()):
    sampler = {"host": "kernel-name", "samples": 42}
    return {"rows": list(rows), "sampler": sampler, "unavailable": list(unavailable), "item": {"host": host}}


def test_hosts_are_joined():
    told = merge_sampler_results(
        [
            answer(process("manager-1", peak=30.0)),
            answer(process("manager-2", peak=50.0), process("worker-1", "worker", peak=20.0), host="node-2"),
            answer(process("engine", "other", log=None, growth=None), host="generator", unavailable=["a.", "a."]),
        ],
        managers=2,
    )
    assert [row["name"] for row in told["managers"]] == ["manager-1", "manager-2"]
    assert [row["host"] for row in told["managers"]] == ["node-1", "node-2"]
    peak = {"value": 50.0, "unit": "MB", "low": None, "high": None, "n": 2}
    assert told["manager_rss_max"] == peak | {"coverage": "2 of 2 managers", "complete": True}
    assert told["worker_rss_max"]["value"] == 20.0
    assert [row["name"] for row in told["others"]] == ["engine"]
    assert (told["ended"]["value"], told["log_errors"], told["log_warnings"]) == (0, 3, 6)
    assert [row["host"] for row in told["sampler"]] == ["node-1", "node-2", "generator"]
    assert told["unavailable"] == ["a."]


def test_numbers_of_the_process_that_grew_most():
    def rates(first, second):
        return merge_sampler_results([answer(counting("a", first), counting("b", second, kind="worker"))])

    assert rates(rate(0.0, 0.0, 0.0), rate(2.0, 1.0, 3.0))["open_files_growth"]["value"] == 2.0
    # As far as any of them may grow.
    assert rates(rate(0.0, -2.0, 2.0), rate(0.5, 0.0, 1.0))["open_files_growth"]["high"] == 2.0
    assert rates(rate(0.0, 0.0, 0.0), None)["open_files_growth"] is None
    leak = rates(rate(2.0, 1.0, 3.0), None)
    assert leak["open_files_growth"] == rate(2.0, 1.0, None)
    assert leak["unavailable"] == [
        "Growth of open files of b is unknown, so the true growth may be higher than reported."
    ]
    assert rates(None, None)["open_files_growth"] is None
    assert rates(None, None)["goroutines_growth"] is None


def counting(name, growth, number=20, kind="manager"):
    """A process with a number of open files; None: it does not tell them."""
    return process(name, kind, open_files=number, open_files_growth=growth)


def test_of_a_kind_that_tells_nothing_nothing_is_expected():
    flat = rate(0.0, 0.0, 0.0)
    told = merge_sampler_results([answer(counting("manager-1", flat), counting("worker-1", None, None, "worker"))])
    assert told["open_files_growth"] == flat
    assert told["unavailable"] == ["Growth of open files covers only managers: no worker reports this figure."]
    # One that does tell them is expected to, and so are the others of its kind.
    more = [counting("worker-2", None, 7, "worker"), counting("worker-3", flat, 9, "worker")]
    told = merge_sampler_results(
        [answer(counting("manager-1", flat), counting("worker-1", None, None, "worker"), *more)]
    )
    assert (told["open_files_growth"], told["unavailable"]) == (None, [])
    # Hollow workers are not Warren's program, and are not asked.
    hollow = process("worker-1", "other", open_files=None, open_files_growth=None)
    told = merge_sampler_results([answer(counting("manager-1", flat), hollow)])
    assert (told["open_files_growth"], told["unavailable"]) == (flat, [])


def test_of_processes_that_gave_no_answer_no_growth_is_told():
    def lost(kind, growth, *others):
        item = {"host": "node-2", "processes": [{"name": "x", "kind": kind}]}
        told = merge_sampler_results(
            [answer(counting("manager-1", growth), *others), {"unreachable": True, "item": item}]
        )
        return told["memory_growth"], told["open_files_growth"]

    flat, leak = rate(0.0, 0.0, 0.0), rate(2.0, 1.0, 3.0)
    assert lost("manager", flat) == (rate(1.0, 0.5, None), None)
    assert lost("manager", leak) == (rate(1.0, 0.5, None), rate(2.0, 1.0, None))
    assert lost("worker", flat) == (rate(1.0, 0.5, None), None)
    # Where no worker that answered tells open files, this one is not expected to either.
    assert lost("worker", flat, counting("worker-1", None, None, "worker")) == (rate(1.0, 0.5, None), flat)
    assert lost("other", flat) == (rate(1.0, 0.5, 1.5), flat)


def test_memory_of_containers_stands_apart():
    def holding(count, size, shims):
        known = {name: {"value": value} for name, value in (("memory_peak", size), ("shims_peak", shims))}
        return {"count": 0, "count_peak": count, **known}

    rows = [
        process("worker-1", "worker", peak=20.0, containers=holding(20, 50.0, 200.0)),
        process("worker-2", "worker", peak=21.0, containers=holding(1, 2.5, 10.0)),
        process("worker-3", "worker", peak=10.0, containers=None),
    ]
    told = merge_sampler_results([answer(*rows)])
    assert told["container_memory"] == {"value": 262.5, "unit": "MB", "low": None, "high": None, "n": 21}
    assert told["worker_rss_max"]["value"] == 21.0
    assert merge_sampler_results([answer(rows[2])])["container_memory"] is None


def test_the_most_of_what_was_seen_says_how_much_that_is():
    def seen(*rows, managers=0, watched=(990.0, 1100.0), load=(1000.0, 1060.0), **lost):
        told = answer(*rows)
        told["sampler"] |= {"began": watched[0], "ended": watched[1]}
        results = [told, *({"unreachable": True, "item": item} for item in lost.values())]
        found = merge_sampler_results(results, managers, load)
        return [(found[name]["coverage"], found[name]["complete"]) for name in ("manager_rss_max", "ended")]

    manager = process("manager-1")
    assert seen(manager) == [("1 of 1 manager", True), ("1 of 1 process", True)]
    assert seen(manager, managers=2) == [("1 of 2 managers", False), ("1 of 2 processes", False)]
    away = {"host": "node-2", "processes": [{"name": f"worker-{index}", "kind": "worker"} for index in range(99)]}
    assert seen(manager, away=away)[1] == ("1 of 100 processes", False)
    # The sampler died before the load, or in its midst, or began too late.
    assert seen(manager, watched=(990.0, 995.0))[0] == ("1 of 1 manager, 0 % of the load", False)
    assert seen(manager, watched=(990.0, 1030.0))[0] == ("1 of 1 manager, 50 % of the load", False)
    assert seen(manager, watched=(1045.0, 1100.0))[0] == ("1 of 1 manager, 25 % of the load", False)
    assert seen(manager, watched=(1002.0, 1058.0))[0] == ("1 of 1 manager", True)
    assert seen(manager, load=(None, None))[0] == ("1 of 1 manager", True)


def test_a_worker_within_its_manager_is_not_missing():
    told = answer(process("m"), unavailable=[IN_MANAGER.format("m-worker")]) | {"_in_manager": ["m-worker"]}
    told["item"]["processes"] = [{"name": "m", "kind": "manager"}, {"name": "m-worker", "kind": "worker"}]
    assert merge_sampler_results([told])["ended"]["complete"]


def test_a_peak_names_its_phase():
    told = merge_sampler_results([answer(process("manager-1", rss_peak_at=1112.0))])
    measurements = {
        "create": {"first_sent": 1000.0, "last_acknowledged": 1010.0},
        "latency": {"started": 1100.0},
        "cleanup": {"first_delete": 1200.0},
    }
    found = annotate_peaks(told, measurements)
    assert found["peaks"] == {"manager": {"phase": "latency", "after": 12.0}}
    assert found["manager_rss_max"]["coverage"] == "1 of 1 manager, most in latency after 12 s"
    assert "at" not in found["manager_rss_max"]
    assert annotate_peaks(told, {})["peaks"] == {}
    assert annotate_peaks({}, measurements)["manager_rss_max"] is None


def test_a_host_that_cannot_be_reached_costs_a_sentence():
    told = merge_sampler_results(
        [
            answer(process("manager-1")),
            {"unreachable": True, "msg": "ssh: no route to host", "item": {"host": "node-2"}},
            {"failed": True, "msg": "The sampler cannot use /x: No space left on device.", "item": {"host": "node-3"}},
            {"skipped": True, "item": {"host": "node-4"}},
        ]
    )
    assert told["unavailable"] == [
        "There is no process data for node-2: Ansible cannot log in (ssh: no route to host).",
        "There is no process data for node-3: The sampler cannot use /x: No space left on device.",
    ]


def test_nothing_was_asked():
    assert merge_sampler_results([]) == {}
    assert merge_sampler_results([{"skipped": True}]) == {}


def test_what_ended_and_what_was_started_again_is_counted():
    rows = [process("a", ended=True), process("b", restarts=2), process("c"), process("hollow", "other", ended=True)]
    assert merge_sampler_results([answer(*rows)])["ended"]["value"] == 2  # hollow workers are not Warren
    assert merge_sampler_results([answer(process("engine", "other"))])["ended"] is None


def grown(*rates, **kinds):
    rows = [process(f"m{index}", growth={"rate": each}) for index, each in enumerate(rates)]
    return merge_sampler_results([answer(*rows)])["memory_growth"]


@pytest.mark.parametrize(
    ("rates", "wanted"),
    [
        ([rate(1, 0.5, 1.5), rate(2, 0.1, 4)], rate(2, 0.5, 4)),
        ([rate(1, None, 1.5)], rate(1, None, 1.5)),
        # Who cannot be told may grow faster.
        ([rate(9, 8, 10), None], rate(9, 8, None)),
        ([rate(3, 2.8, 3.2), None], rate(3, 2.8, None)),
        ([rate(1, 0, 1.5), None], None),
        ([rate(1, None, 1.5), None], None),
        ([None], None),
        ([], None),
    ],
)
def test_growth_is_that_of_whoever_grows_most(rates, wanted):
    assert grown(*rates) == wanted


def test_the_input_is_left_as_it_was():
    results = [answer(process("manager-1"))]
    before = copy.deepcopy(results)
    merge_sampler_results(results)
    assert results == before


def test_a_dead_sampler_shows_in_a_load_that_is_kept():
    told = answer(process("manager-1"))
    told["sampler"] |= {"began": 990.0, "ended": 1005.0, "missed": 95.0}
    found = merge_sampler_results([told], 1, (1000.0, None))
    assert found["manager_rss_max"]["coverage"] == "1 of 1 manager, 5 % of the load"
    assert not any(found[name]["complete"] for name in ("manager_rss_max", "ended", "memory_growth"))


def test_peaks_of_cpu_and_goroutines_name_their_phase():
    row = process("manager-1", rss_peak_at=1030.0, cpu_share_peak_at=1002.0, goroutines_peak_at=1105.0)
    fault = {"kind": "cut", "target": "manager-1", "start": 1100.0, "end": None}
    phases = {"create": {"first_sent": 1000.0}, "hold": {"started": 1020.0}, "faults": {"faults": [fault]}}
    assert annotate_peaks(merge_sampler_results([answer(row)]), phases)["managers"][0]["peaks"] == {
        "rss": {"phase": "hold", "after": 10.0},
        "cpu_share": {"phase": "create", "after": 2.0},
        "goroutines": {"phase": "faults", "after": 5.0},
    }


@pytest.mark.parametrize(
    ("sampler", "interrupted"),
    [
        ({"began": 1030.0, "ended": 1130.0, "missed": 0.0}, False),
        ({"began": 990.0, "ended": 1005.0, "missed": 95.0}, True),
    ],
)
def test_a_sampler_that_began_late_was_not_interrupted(sampler, interrupted):
    """It begins late in a resumed run, or seems to if its host's clock is ahead."""
    told = answer(process("manager-1"))
    told["sampler"] |= sampler
    found = merge_sampler_results([told], 1, (1000.0, 1100.0))
    assert not found["manager_rss_max"]["complete"]
    assert found.get("interrupted", False) is interrupted


def test_the_metrics_page_of_a_process_that_was_not_found_does_not_show_crashes():
    missing = [{"name": "m", "kind": "manager", "why": "no such process is running on the host"}]
    told = merge_sampler_results([answer(process("m", source="metrics")) | {"not_found": missing}])
    assert told["not_found"] == missing
    assert (told["ended"]["coverage"], told["ended"]["complete"]) == ("0 of 1 process", False)


@pytest.mark.parametrize(("host", "complete"), [("node-1", False), ("node-2", True)])
def test_a_total_is_incomplete_if_its_own_samples_were_unreadable(host, complete):
    resources = merge_sampler_results([answer(process("manager-1"))], managers=1)
    resources["unreadable"] = [Unreadable(host=host, process="", source="samples.csv", count=1)]
    process_figures._mark_gaps(resources)
    assert resources["manager_rss_max"]["complete"] is complete
    assert resources["manager_rss_max"]["coverage"].endswith(", unreadable records") is not complete
