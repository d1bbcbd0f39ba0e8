# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From the sizes of a search to its answer, verdict and report."""

import dataclasses
import json

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.errors import classify, text_of
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.answer import (
    add_conclusions,
    failed_creates,
)
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.options import Options
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.records import shapes
from ansible_collections.warren.load.plugins.module_utils.records.measurements.capacity import CapacityResult
from ansible_collections.warren.load.plugins.module_utils.records.measurements.resources import Resources
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.display.blocks import Fact
from ansible_collections.warren.load.plugins.plugin_utils.phases import capacity
from ansible_collections.warren.load.plugins.plugin_utils.plan.scenario_files import ScenarioError
from ansible_collections.warren.load.plugins.plugin_utils.report.html.page import charts
from ansible_collections.warren.load.plugins.plugin_utils.report.html.series import ChartedRun
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.clocks import converted_rows
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run
from ansible_collections.warren.load.tests.support.searches import objectives

HEARTBEAT = {"cause": "heartbeats", "of": "warren", "evidence": "the heartbeat of worker-1 was late"}
SLOW = {"cause": "calls", "of": "warren", "evidence": "API latency p50 was 300 ms"}
TIMEOUT = text_of(classify("DEADLINE_EXCEEDED", "Deadline Exceeded", "CreateService"))
GENERATOR = SLOW | {"of": "generator"}


def size(services, *failures, **more):
    figures = {"latency_p50": services / 100, "latency_p99": services / 10, "scheduler_time": 5.0}
    used = {"memory": 30 + services / 5, "cpu": 1 + services**2 / 5000, "cpu_wait": 0.0}
    counts = {"size": services, "services": services, "containers": 3 * services, "nodes": 2}
    window = {"started": float(services), "ended": services + 20.0}
    return {**counts, **figures, **used, **window, "recovery": False, "failures": list(failures), **more}


def answer(*sizes, **more):
    search = {"dimension": "services", "sizes": list(sizes), "max_size": 20000, "ended": "", "predict": None}
    return add_conclusions(shapes.load(CapacityResult, search | {"memory_limit": 512.0} | more))


def tree(measurements):
    return shapes.load(Measurements, measurements)


def with_readings(measurements, resources, uncertainties):
    return capacity.add_sampler_readings(tree(measurements), shapes.load(Resources, resources), uncertainties)


def verdicts(found):
    judged = judge({"capacity": found}, {}, load_rows(objectives()), scale="small", scenario="capacity")
    rows = {row["id"].removeprefix("capacity-"): row["verdict"] for row in judged["judgements"]}
    return rows, judged["green"]


def test_the_bracket_has_the_root_cause_of_the_smallest_failure():
    found = answer(size(400), size(570, SLOW), size(480, SLOW, HEARTBEAT, new_cluster=True), size(440))
    assert found["summary"] == "holds 440 services, fails at 480: the heartbeat of worker-1 was late"
    assert (found["holds"], found["fails_at"], found["cause"], found["gave_out"]) == (440, 480, "heartbeats", "warren")


@pytest.mark.parametrize(
    ("sizes", "dimension", "rate", "words"),
    [
        (
            (size(400, rate=50.0), size(440, SLOW, rate=50.0)),
            "services",
            50,
            "400 services at 50 calls/s, fails at 440:",
        ),
        ((size(400, rate=12.5),), "nodes", 12.5, "holds at least 400 nodes at 12.5 calls/s; nothing failed"),
        ((size(1, SLOW, rate=50.0),), "services", None, "fails at 1 service at 50 calls/s:"),
        ((size(400, rate=400), size(440, SLOW, rate=440)), "rate", 400, "holds 400 calls/s, fails at 440:"),
    ],
)
def test_the_result_states_the_rate_of_calls(sizes, dimension, rate, words):
    found = answer(*sizes, dimension=dimension)
    assert found["rate"] == rate
    assert words in found["summary"]


def test_the_bracket_says_how_many_containers_each_node_has():
    def nodes(count, *failures):
        return size(10, *failures, size=count, nodes=count, per_node=10, containers=10 * count)

    found = answer(nodes(100), nodes(110, HEARTBEAT), dimension="nodes")
    assert found["summary"].startswith("holds 100 nodes with 10 containers each, fails at 110: the heartbeat")
    assert (found["nodes"]["value"], found["containers"]["value"]) == (100, 1000)
    none_held = answer(nodes(25, HEARTBEAT), dimension="nodes")["summary"]
    assert "fails at 25 nodes with 10 containers each: " in none_held


def search_with(folder, kinds, **settings):
    (folder / "services.yml").write_text(kinds)
    return Tasks(make_run(folder, "capacity", services_file=str(folder / "services.yml"), **settings))


@pytest.mark.parametrize(
    ("kinds", "dimension", "words"),
    [
        ("[{mode: global}]", "nodes", "from 25 up to 5000 nodes with 10 containers each, until"),
        ("[{mode: global}, {replicas: 3}]", "nodes", "nodes with 5 containers each and 15 replicas, until"),
        ("[{mode: global}]", "services", "from 10 up to 20000 services, each with a container on every node, until"),
        ("[{mode: global}]", "rate", "calls/s with 10 containers on each node, until"),
        ("[{replicas: 3}]", "nodes", "nodes with 10 services x 3, until"),
    ],
)
def test_the_plan_says_what_each_node_carries(tmp_path, capsys, kinds, dimension, words):
    tasks = search_with(tmp_path, kinds, services=10, capacity_dimension=dimension)
    for stage in ("begin", "prepare"):
        assert not tasks(stage).get("failed")
    assert words in " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize(
    ("settings", "free", "sizes", "cap"),
    [
        ({}, 1650, "from 50 up to 55 services", 55),
        ({"capacity_start": 100}, 1650, "from 55 up to 55 services", 55),
        ({"capacity_dimension": "replicas"}, 7500, "from 3 up to 15 replicas", 15),
        ({"capacity_max": 52}, 1650, "from 50 up to 52 services", None),
        ({"capacity_dimension": "rate"}, 1650, "from 200 up to 50000 calls/s", None),
    ],
)
def test_the_plan_announces_the_size_at_which_the_search_ends(tmp_path, capsys, settings, free, sizes, cap):
    tasks = Tasks(make_run(tmp_path, "capacity", **settings))
    tasks.host.answers["preflight"]["memory"] = {"name": "worker-1", "needed": 1200, "available": free}
    for stage in ("begin", "prepare", "start_step"):
        tasks(stage, load_step={"key": "capacity"})
    plan = " ".join(capsys.readouterr().out.split())
    assert sizes in plan
    notes = (f"Memory caps the search at {cap} ", f"{free} MB that are free on worker-1", "worker_kind=hollow")
    assert [note in plan for note in notes] == [bool(cap)] * 3
    (given,) = tasks.host.called("capacity")
    known = {field.name for field in dataclasses.fields(Options)}
    search = Options(**{name: value for name, value in given.items() if name in known})
    assert sizes.startswith(f"from {search.first_size} up to {search.largest_size} ")


@pytest.mark.parametrize(
    ("kinds", "dimension", "remedy"),
    [
        ("[{mode: global}]", "replicas", "choose another warren_load_capacity_dimension"),
        # The first size has no failing service, but a later one would.
        ("[{weight: 9}, {failing: true}]", "services", "remove that kind, or run soak.yml"),
    ],
)
def test_a_search_that_makes_no_sense_is_refused(tmp_path, kinds, dimension, remedy):
    tasks = search_with(tmp_path, kinds, services=1, capacity_dimension=dimension)
    assert remedy in tasks("check")["msg"]
    assert not tasks.host.called("preflight")


def test_added_hollow_workers_get_the_flags_of_the_others(tmp_path):
    tasks = search_with(tmp_path, "[{mode: global}]", capacity_dimension="nodes", repairs="stop-reports")
    for stage in ("begin", "prepare", "start_step"):
        tasks(stage, load_step={"key": "capacity"})
    flags = " ".join(tasks.run().settings["_flags"]["hollow"])
    assert "stop-reports" in flags
    assert flags in " ".join(tasks.host.called("capacity")[0]["hollow_command"])


MEMORY = {"cause": "memory", "of": "warren", "evidence": "Manager memory was 1382 MB"}


@pytest.mark.parametrize("dimension", ["services", "replicas", "nodes", "rate"])
@pytest.mark.parametrize("overload", [MEMORY, GENERATOR])
def test_a_miss_after_an_overload_is_inconclusive(dimension, overload):
    found = answer(size(6000, overload, nodes=6000), size(40, MEMORY), dimension=dimension)
    rows, green = verdicts(found)
    assert (set(rows.values()), rows["found"], green) == ({"inconclusive", "not judged"}, "inconclusive", False)
    assert (found.holds, found.fails_at) == (None, 6000 if overload is MEMORY else None)
    assert "40 missed after that overload, which is inconclusive" in found.summary
    assert capacity.outcome_text(found.sizes[1]) == "inconclusive: memory"
    assert "new cluster, with -e warren_load_capacity_start=40." in capacity.undecided_advice(tree({"capacity": found}))


def test_a_size_that_holds_after_an_overload_counts():
    found = answer(size(400), size(800, SLOW), size(400, recovery=True), size(570, SLOW), size(510))
    assert (found.holds, found.fails_at, verdicts(found)[1]) == (510, 800, True)


def test_one_failed_size_says_nothing_about_smaller_ones():
    found = answer(size(1000, MEMORY))
    assert found.holds is None
    assert (verdicts(found)[0]["found"], verdicts(found)[0]["services"]) == ("inconclusive", "inconclusive")


def test_a_failure_below_the_required_size_fails_without_a_size_that_held():
    judged = judge(
        {"capacity": answer(size(50, MEMORY))}, {}, load_rows(objectives()), scale="small", scenario="capacity"
    )
    assert judged["verdict"] == "fail"
    assert "The cluster held at most 49 services, but should hold 500 services" in judged["summary"]


def test_a_failed_recovery_does_not_move_the_bracket():
    found = answer(size(400), size(570, SLOW), size(400, HEARTBEAT, recovery=True))
    assert (found["holds"], found["fails_at"], found["cause"]) == (400, 570, "calls")


@pytest.mark.parametrize(
    ("failed", "gave_out"),
    [
        (size(440, GENERATOR), "generator"),
        (size(440, HEARTBEAT | {"of": "hollow-workers"}), "hollow-workers"),
        (size(440, HEARTBEAT, cpu_wait=45.0), "shared-cpu"),
    ],
)
def test_what_is_not_warrens_gives_a_lower_bound(failed, gave_out):
    found = answer(size(400), failed)
    assert (found["holds"], found["fails_at"], found["gave_out"]) == (400, None, gave_out)
    assert found["summary"].startswith("holds at least 400 services; at 440 the limit was")
    rows, green = verdicts(found)
    assert (rows["services"], green) == ("inconclusive", False)


@pytest.mark.parametrize(("cpu", "gave_out"), [(30.0, "shared-cpu"), (100.0, "shared-cpu"), (400.0, "warren")])
def test_a_wait_for_a_cpu_counts_per_core_that_the_manager_uses(cpu, gave_out):
    assert answer(size(400), size(440, SLOW, cpu=cpu, cpu_wait=45.0))["gave_out"] == gave_out


@pytest.mark.parametrize(
    ("errors", "cpu_wait", "gave_out"),
    [({TIMEOUT: 1}, 100.0, "shared-cpu"), ({TIMEOUT: 1}, 0.0, "warren"), ({TIMEOUT: 3, "full": 1}, 100.0, "warren")],
)
def test_a_busy_host_excuses_a_create_that_timed_out_but_none_that_was_refused(errors, cpu_wait, gave_out):
    creates = failed_creates(sum(errors.values()), 4, errors) | {"evidence": "any wording"}
    assert answer(size(400), size(440, creates, cpu_wait=cpu_wait))["gave_out"] == gave_out


@pytest.mark.parametrize(("error", "outcome"), [(TIMEOUT, "fails: a shared CPU"), ("full", "fails: creates")])
def test_failed_creates_of_an_earlier_release_keep_their_outcome(tmp_path, error, outcome):
    row = size(440, {"cause": "creates", "of": "warren", "evidence": f"1 of 4 creates failed: {error}"}, cpu_wait=100.0)
    stored = stored_runs.run(1)
    (tmp_path / "results.json").write_text(json.dumps(stored | {"measurements": {"capacity": {"sizes": [row]}}}))
    assert capacity.outcome_text(load(tmp_path / "results.json")["measurements"]["capacity"]["sizes"][0]) == outcome


def test_a_busy_host_does_not_excuse_memory():
    assert answer(size(400), size(440, SLOW | {"cause": "memory"}, SLOW, cpu_wait=45.0))["gave_out"] == "warren"


@pytest.mark.parametrize(
    ("sizes", "more", "expected", "green"),
    [
        ((size(480), size(500, SLOW)), {}, ("pass", "fail", "not judged"), False),
        ((size(500), size(520, SLOW)), {}, ("pass", "pass", "not judged"), True),
        ((size(400), size(570, SLOW)), {}, ("pass", "inconclusive", "not judged"), False),
        ((size(4000), size(4400, GENERATOR)), {}, ("pass", "pass", "pass"), True),
        ((size(100),), {"max_size": 100}, ("pass", "inconclusive", "not judged"), False),
        ((size(1, SLOW),), {}, ("fail", "fail", "not judged"), False),
        ((size(1, GENERATOR),), {}, ("not judged",) * 3, False),
        ((), {}, ("not judged",) * 3, False),
    ],
)
def test_the_size_targets_are_judged(sizes, more, expected, green):
    rows, is_green = verdicts(answer(*sizes, **more))
    assert ((rows["found"], rows["services"], rows["containers"]), is_green) == (expected, green)
    assert rows["nodes"] == "not judged"


def grown(**more):
    return answer(*map(size, (50, 71, 100, 140, 200, 280)), size(400, SLOW), size(330, memory=900.0), **more)


def test_the_report_names_what_grows_faster_and_extrapolates():
    found = grown(predict=1000)
    assert found["prediction"]["memory"]["value"] == pytest.approx(230)  # without the size after the overload
    facts = {
        fact.name: fact.text
        for fact in capacity.Capacity.sections["capacity"]({"measurements": tree({"capacity": found})})
        if isinstance(fact, Fact)
    }
    assert facts["Faster than linear"].startswith("manager CPU, as size^2 ")
    assert ";" not in facts["Faster than linear"]
    assert facts["At 1000 services (extrapolated)"].startswith("manager memory 230 MB (")


def test_a_node_is_predicted_with_its_containerd_and_without_the_unpacking():
    sizes = (50, 100, 150, 200, 250, 300)

    def process(name, memory_at, **more):
        readings = " ".join(f"{count + 1}:{int(memory_at(count) * 2**20)}" for count in sizes)
        return {"name": name, "host": "h", "counters": {"rss": readings}, **more}

    def own(count):
        return 30 + count / 5 + 60 * (count == 50)

    search = answer(*(size(count, memory=own(count)) for count in sizes), predict=1000)
    resources = {
        "managers": [process("m", own, unpacked_at=75.0)],
        "containerds": [process("m's containerd", lambda _count: 47, node="m")],
    }
    predicted = with_readings({"capacity": search}, resources, {}).capacity.prediction
    assert (predicted.memory.value, predicted.manager_node_memory.value) == pytest.approx((230, 277))
    assert "worker_node_memory" not in predicted


def noisy():
    memory = {50: 60.0, 71: 95.0, 100: 52.0, 140: 58.0}
    return answer(*(size(count, memory=used) for count, used in memory.items()), predict=5000)


@pytest.mark.parametrize("stored", [{}, {"value": 0.0, "low": 0.0, "high": 214941.0}], ids=["today", "earlier"])
def test_a_prediction_that_says_nothing_has_no_number(stored, tmp_path):
    found = noisy()
    assert found["prediction"]["memory"]["value"] is None
    found["prediction"]["memory"].update(stored)
    document = {"measurements": tree({"capacity": found}), "run": {"marks": []}}
    facts = [fact for fact in capacity.Capacity.sections["capacity"](document) if isinstance(fact, Fact)]
    assert facts[-1].text.startswith("manager memory: cannot tell from the sizes that held")
    assert [trace["name"] for trace in charts(ChartedRun(document, tmp_path))[2].figure["data"]] == ["peak", "fit"]


def test_four_charts_against_size(tmp_path):
    found = charts(
        ChartedRun({"measurements": tree({"capacity": grown(predict=1000)}), "run": {"marks": []}}, tmp_path)
    )
    titles = [chart.title.removesuffix(" against size") for chart in found]
    assert titles == ["Latency", "Scheduler time", "Manager memory", "Manager CPU"]
    assert [trace["name"] for trace in found[2].figure["data"]] == ["peak", "fit", "95 % interval", "extrapolated"]


@pytest.mark.parametrize(("waited_ms", "gave_out"), [(400, "warren"), (30_000, "hollow-workers")])
def test_starved_hollow_workers_on_another_host_are_named(waited_ms, gave_out):
    fleet = {"name": "hollow-workers", "host": "h", "cpu_wait": f"190:0 230:{waited_ms}"}
    measured = with_readings({"capacity": answer(size(100), size(200, HEARTBEAT))}, {"others": [fleet]}, {})
    assert measured["capacity"]["gave_out"] == gave_out


def test_samplers_supply_the_figures_of_a_manager_on_another_host():
    unseen = dict.fromkeys(("memory", "cpu", "cpu_wait"))
    search = answer(size(100, **unseen), size(200, **unseen), size(300, SLOW, **unseen))
    # The manager's clock is 1000 s ahead.
    series = {"rss": f"1101:{100 << 20} 1201:{600 << 20}", "cpu": "1101:1 1111:3 1201:5 1211:10"}
    manager = {"name": "m", "host": "h", "counters": series, "cpu_wait": "1090:0 1130:400 1190:400 1230:400"}
    peak = {"manager_rss_max": {"value": 600}}
    measured = with_readings(
        {"capacity": search, "resources": peak}, {"managers": converted_rows([manager], 1000)}, {"h": 0.1}
    )
    found = measured["capacity"]
    assert [(row["memory"], row["cpu"], row["cpu_wait"]) for row in found["sizes"][:2]] == [(100, 20, 1), (600, 50, 0)]
    assert found["summary"] == "holds 100 services, fails at 200: Manager memory was 600 MB (limit < 512 MB)"
    assert measured["resources"]["manager_rss_max"]["unjudged"]


def test_the_report_compares_the_raft_commits_at_both_ends_of_the_bracket():
    series = {"commits": "101:0 111:800 201:5000 211:5900", "commit_time": "101:0 111:16 201:100 211:1450"}
    search = {"capacity": answer(size(50), size(100), size(200, HEARTBEAT))}
    measured = with_readings(search, {"managers": [{"name": "m", "host": "h", "counters": series}]}, {})
    assert "commit_time" not in measured["capacity"]["sizes"][0]
    facts = capacity.Capacity.sections["capacity"]({"measurements": measured})
    (commits,) = (fact.text for fact in facts if isinstance(fact, Fact) and fact.name == "Raft commits")
    assert commits == "80/s, 20 ms each, at 100 services; 90/s, 1500 ms each, at 200 services"


def spread(services, *failures):
    return size(services, *failures, nodes=100, per_node=services, containers=100 * services)


@pytest.mark.parametrize(
    ("sizes", "containers", "green"),
    [
        ((spread(120), spread(130, HEARTBEAT)), "pass", True),
        ((spread(409),), "pass", True),
        ((spread(13), spread(14, HEARTBEAT)), "fail", False),
        ((spread(13),), "inconclusive", False),
    ],
)
def test_global_services_are_judged_by_containers_and_nodes(sizes, containers, green):
    rows, is_green = verdicts(answer(*sizes))
    assert (rows["services"], rows["containers"], rows["nodes"], is_green) == ("not judged", containers, "pass", green)


@pytest.mark.parametrize(
    ("logged", "summary"),
    [
        (
            ["1210:1", "1104:1 1215:2 1220:3"],
            "holds 100 services, fails at 200: w0, w1 logged 3 late or failed heartbeats",
        ),
        (["1210:1", ""], "holds at least 300 services; nothing failed"),
        # These were sent before the measurements began, or between them.
        (["1201:1 1204:2", "1250:9"], "holds at least 300 services; nothing failed"),
    ],
)
def test_real_workers_logs_show_late_heartbeats(logged, summary):
    workers = [
        {"name": f"w{n}", "host": "h", "counters": {"heartbeats_failed": series}} for n, series in enumerate(logged)
    ]
    search = {"capacity": answer(size(100), size(200), size(300))}
    measured = with_readings(search, {"workers": converted_rows(workers, 1000)}, {"h": 0.1})
    assert measured["capacity"]["summary"] == summary


@pytest.mark.parametrize(
    ("search", "advice"),
    [
        ({"gave_out": "generator"}, "hosts of their own."),
        ({"holds": 800, "capped_by": "memory"}, "whose containers need no memory."),
        ({"holds": 800, "capped_by": "warren_load_capacity_max"}, "a higher warren_load_capacity_max (now 800)."),
        ({"sizes": [size(400, SLOW, recovery=True)]}, "a warren_load_capacity_start between 400 and 600."),
        ({"sizes": [size(600, SLOW)]}, "a higher warren_load_capacity_budget (now 900)."),
    ],
)
def test_an_undecided_search_is_told_what_would_let_it_go_on(search, advice):
    usual = {"holds": 400, "fails_at": 600, "max_size": 800, "budget": 900}
    assert capacity.undecided_advice(tree({"capacity": usual | search})).endswith(advice)


@pytest.mark.parametrize(
    ("settings", "refusal"),
    [
        ({"capacity_start": 20, "capacity_max": 10}, "capacity_start is above warren_load_capacity_max"),
        ({"capacity_budget": 70, "latency_seconds": 40}, "too short to measure one size: give at least 1:20"),
    ],
)
def test_a_search_without_room_is_refused(tmp_path, settings, refusal):
    with pytest.raises(ScenarioError, match=refusal):
        make_run(tmp_path, "capacity", **settings).read_scenario()


def test_the_section_has_further_evidence_and_an_early_end():
    search = answer(size(400), size(480, SLOW, HEARTBEAT), ended="the budget was used up")
    entries = capacity._section({"measurements": tree({"capacity": search})})
    shown = {entry.name: entry.text for entry in entries if isinstance(entry, Fact)}
    assert (shown["Also at that size"], shown["Search ended early"]) == (SLOW["evidence"], "the budget was used up")


@pytest.mark.parametrize(("most", "warns"), [(0, True), (100, False)])
def test_the_plan_warns_of_an_unbounded_search_on_unknown_memory(tmp_path, most, warns):
    schedule = make_run(tmp_path, "capacity").schedule
    options = schedule.options(schedule.steps[0]) | {"real_workers": True, "memory": {}, "capacity_max": most}
    assert any("free memory is unknown" in text for _label, text in capacity.Capacity().describe(options)) == warns
