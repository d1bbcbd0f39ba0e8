# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import gzip
import html
import json
import random
import re

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.compare import sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles import profile_gains as module
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.profile_gains import profile_gains
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.profile_owners import stable_name
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.profile_shares import FunctionUsage, RunUsage
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.profile_usage import (
    answered_calls,
    read_usage,
)
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import size_report
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.plugins.plugin_utils.profiles.pprof.profile import (
    Frame,
    Location,
    Profile,
    Sample,
    ValueType,
)
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.unit.fixtures.pprof.made import binomial, encoded, heap

W = "github.com/cuemby/warren/"
TICK, NOTED = 10**7, 512 * 1024
GRPC = (
    "google.golang.org/grpc.(*Server).handleStream",
    f"{W}api/proto._WarrenAPI_ListServices_Handler",
    f"{W}pkg/api.MetricsInterceptor.func1",
)
HANDLER = f"{W}pkg/api.(*Server).ListServices"
STORE = (
    f"{W}pkg/manager.(*Manager).ListServices",
    f"{W}pkg/storage.(*BoltStore).ListServices",
    f"{W}pkg/storage.(*BoltStore).ListServices.func1",
    "encoding/json.Unmarshal",
    "runtime.mallocgc",
)
LOOP, SCHEDULE = (f"{W}pkg/scheduler.(*Scheduler).{name}" for name in ("run", "schedule"))
READ, TICKS, GC = (*GRPC, f"{HANDLER}:40", *STORE), (LOOP, SCHEDULE, *STORE), ("runtime.gcBgMarkWorker",)
# Samples for each call if the stack begins in gRPC, else for each second. A name may end in :line.
PROGRAM = {READ: 1.0, TICKS: 10.0, GC: 10.0}
TWICE = {**PROGRAM, (*GRPC, f"{HANDLER}:39", *STORE): 1.0}


def stack(names):
    frames = (name.partition(":") for name in reversed(names))
    return tuple(Location(0, None, "", (Frame(name, "/src/file.go", int(line or 7), 1),)) for name, _at, line in frames)


def write_run(folder, program, source, calls=300, seconds=30, cpu_seconds=None, managers=1, kind="manager"):
    """A run with a latency step in its second half."""
    cpu_seconds = cpu_seconds or seconds
    done = [seconds / 2 * (1 + index / calls) for index in range(calls)]
    (folder / "profiles").mkdir(parents=True)
    (folder / "samples").mkdir()
    table = "origin_unix_s,done_s,error,method\n" + "".join(f"1000,{time},,ListServices\n" for time in done)
    (folder / "samples/latency-samples.csv.gz").write_bytes(gzip.compress(table.encode()))

    def counts(until):
        answered = sum(time <= until for time in done)
        for names, rate in program.items():
            mean = rate * (answered if names[0] == GRPC[0] else until) * source.gauss(1, 0.03)
            yield stack(names), binomial(source, 10**7, mean / managers / 10**7)

    rows = []
    for index in range(1, managers + 1):
        types = (ValueType("samples", "count"), ValueType("cpu", "nanoseconds"))
        ticks = tuple(Sample(at, (count, count * TICK), ()) for at, count in counts(cpu_seconds))
        start = [Sample(stack([LOOP]), (1, source.randrange(1, 999) * NOTED, 0, 0), ())]
        noted = [Sample(at, (count, count * NOTED, 0, 0), ()) for at, count in counts(seconds)]
        for moment, name, began, profile in (
            ("load", "cpu", 1000, Profile(types, "cpu", ticks, types[1], TICK, 0, 0, "", "", (0, 0))),
            ("baseline", "allocs", 1000, heap(start)),
            ("after", "allocs", 1000 + seconds, heap(start + noted)),
        ):
            process = f"{kind}-{index}"
            file = f"{process}-{moment}-{name}.pb.gz"
            (folder / "profiles" / file).write_bytes(encoded(profile))
            row = {"process": process, "kind": kind, "pid": 7, "moment": moment, "profile": name, "file": file}
            rows.append({**row, "began": began, "seconds": cpu_seconds if name == "cpu" else 0.1})
    latency = {"started": 1000 + seconds / 2, "ended": 1000 + seconds, "mix": {"ListServices": 1}}
    judgement = {"verdict": "pass", "green": True, "counts": {}, "summary": "", "objectives": []}
    document = {"schema": 1, "run": {"id": folder.name}, "environment": {}, "findings": [], "judgement": judgement}
    document["measurements"] = {"latency": latency, "profiles": {"captures": rows}}
    (folder / "results.json").write_text(json.dumps(document))
    return folder


@pytest.fixture
def runs(tmp_path):
    source = random.Random(1)

    def write(name, program=None, count=5, **options):
        program = PROGRAM if program is None else program
        return [write_run(tmp_path / f"{name}-{index}", program, source, **options) for index in range(count)]

    return write


def named(found):
    return [(gain.kind, gain.function) for gain in found.gains]


def both(function):
    return [("CPU", function), ("allocations", function)]


def colours(page):
    frames = re.findall(r'<div class="f (\w+)[^>]*>([^<]*)</div>', page)
    return {(html.unescape(name), colour) for colour, name in frames}


def edit(folder, change):
    document = json.loads((folder / "results.json").read_text())
    change(document)
    (folder / "results.json").write_text(json.dumps(document))


def captures(document):
    return document["measurements"]["profiles"]["captures"]


def test_a_handler_that_reads_twice_is_named_with_its_callee(runs):
    found = profile_gains(runs("base", managers=2), runs("new", TWICE, managers=2))
    assert (named(found), found.notes) == (both("api.(*Server).ListServices"), [])
    cpu, allocations = found.gains
    assert re.fullmatch(
        r"api\.\(\*Server\)\.ListServices uses [\d.]+ ms more CPU per call \(\+\d+ %\), most of it in "
        r"storage\.\(\*BoltStore\)\.ListServices, which it reaches from lines 39 and 40 \(before: 1 line\)\.",
        cpu.sentence,
    )
    assert (cpu.process, allocations.process) == ("managers", "managers")
    assert sorted(found.pages) == ["managers-allocations-change.html", "managers-cpu-change.html"]
    for page in found.pages.values():
        assert {("api.(*Server).ListServices", "more"), ("scheduler.(*Scheduler).schedule", "same")} <= colours(page)


def test_a_background_function_is_named_per_second_with_its_caller(runs):
    found = profile_gains(runs("base"), runs("new", {**PROGRAM, TICKS: 20.0}))
    assert named(found) == both("scheduler.(*Scheduler).schedule")
    assert re.search(r"per second \(\+\d+ %\) when called by scheduler\.\(\*Scheduler\)\.run,", found.gains[0].sentence)


@pytest.mark.parametrize(("has_cpu", "kinds"), [(True, ["CPU", "allocations"]), (False, ["allocations"])])
def test_workers_are_compared_by_the_profiles_that_they_have(runs, has_cpu, kinds):
    base, new = runs("base", kind="worker"), runs("new", {**PROGRAM, TICKS: 20.0}, kind="worker")
    for path in () if has_cpu else (folder / "results.json" for folder in base + new):
        document = json.loads(path.read_text())
        profiles = document["measurements"]["profiles"]
        profiles["captures"] = [row for row in profiles["captures"] if row["profile"] != "cpu"]
        path.write_text(json.dumps(document))
    found = profile_gains(base, new)
    assert [(gain.process, gain.kind) for gain in found.gains] == [("workers", kind) for kind in kinds]
    assert not found.notes


def test_a_saving_is_no_gain(runs):
    found = profile_gains(runs("base", TWICE), runs("new"))
    assert found.gains == []
    assert [(saving.kind, saving.function) for saving in found.savings] == both("api.(*Server).ListServices")
    assert re.search(r" ms less CPU per call \(-[45]\d %\), most of it in \S+$", found.savings[0].sentence)


def test_more_work_is_no_gain(runs):
    found = profile_gains(runs("base"), runs("new", calls=600, seconds=45))
    assert found.gains == []
    assert {colour for page in found.pages.values() for _name, colour in colours(page)} == {"same"}


def test_the_same_job_in_a_shorter_run_is_no_gain(runs):
    assert profile_gains(runs("base"), runs("new", {**PROGRAM, TICKS: 20.0}, seconds=15)).gains == []


def test_a_sure_but_small_gain_is_not_named(runs):
    base = runs("base", {READ: 1000.0, TICKS: 10.0})
    assert profile_gains(base, runs("new", {READ: 1000.0, TICKS: 40.0})).gains == []


@pytest.mark.parametrize(
    "ticks",
    [
        (LOOP, f"{SCHEDULE}All", *STORE),
        (LOOP, f"{SCHEDULE}:99", f"{W}pkg/scheduler.extracted", *STORE),
        (f"{LOOP}Forever", f"{SCHEDULE}All", *STORE),
        (LOOP, SCHEDULE, f"{SCHEDULE}.func2", *STORE),
    ],
    ids=["renamed", "extracted", "all renamed", "closure"],
)
def test_refactoring_is_no_gain(runs, ticks):
    assert profile_gains(runs("base"), runs("new", {READ: 1.0, GC: 10.0, ticks: 10.0})).gains == []


def test_a_new_function_counts_for_the_line_that_calls_it(runs):
    added = (*GRPC, f"{HANDLER}:55", f"{W}pkg/api.audit", "runtime.mallocgc")
    gain = profile_gains(runs("base"), runs("new", {**PROGRAM, added: 0.7})).gains[0]
    assert gain.function == "api.(*Server).ListServices"
    assert gain.sentence.endswith("most of it in api.audit.")


def test_a_function_that_cost_almost_nothing_gets_no_percentage(runs):
    found = profile_gains(runs("base", {**PROGRAM, TICKS: 0.1}), runs("new", {**PROGRAM, TICKS: 50.0}))
    assert found.gains[0].sentence.startswith("scheduler.(*Scheduler).schedule uses ")
    assert " per second (little before)" in found.gains[0].sentence


def test_a_large_size_names_the_function_from_three_rounds(runs, tmp_path):
    sides = []
    for name, program, cpu in (("base", PROGRAM, 30.0), ("new", {**PROGRAM, TICKS: 40.0}, 60.0)):
        documents = [stored_runs.run(at) for at in range(3)]
        for at, document in enumerate(documents):
            document["measurements"] = {"latency": {"turns": {"round": str(at)}}, "cost": {"manager_cpu": cpu}}
        sides.append(RunSet(list(map(document_with, documents)), runs(name, program)[:3]))
    outcome = sizes.judge(sizes.SizeRounds("nodes", "100 nodes", *sides, RunSet(), tmp_path, has_all=True), Threshold())
    assert (
        size_report.sentence(outcome)
        == "With 100 nodes, Manager CPU rose by 100 %, in scheduler.(*Scheduler).schedule."
    )
    outcome = sizes.judge(
        sizes.SizeRounds("nodes", "100 nodes", *sides[::-1], RunSet(), tmp_path, has_all=True), Threshold()
    )
    assert (
        size_report.sentence(outcome) == "With 100 nodes, Manager CPU fell by 50 %, in scheduler.(*Scheduler).schedule."
    )


def test_a_gain_has_its_time_per_call_and_per_second(runs):
    gain = profile_gains(runs("base"), runs("new", TWICE)).gains[0]
    assert (gain.method, gain.timed) == ("ListServices", True)
    assert (gain.ms_per_call, gain.ms_per_second) == pytest.approx((10, 100), rel=0.15)


def test_a_large_size_does_not_blame_a_long_wait_on_a_little_background_work(runs, tmp_path):
    sides = []
    for name, program, p99 in (("base", PROGRAM, 25.0), ("new", {**PROGRAM, TICKS: 20.0}, 175.0)):
        documents = [stored_runs.run(at) for at in range(3)]
        for at, document in enumerate(documents):
            document["measurements"] = {
                "latency": {"turns": {"round": str(at), "methods": {"Heartbeat": {"p99": p99}}}}
            }
        sides.append(RunSet(list(map(document_with, documents)), runs(name, program)[:3]))
    outcome = sizes.judge(sizes.SizeRounds("nodes", "100 nodes", *sides, RunSet(), tmp_path, has_all=True), Threshold())
    assert size_report.sentence(outcome) == "With 100 nodes, Heartbeat p99 is 7.0 times as high."
    assert outcome.gains == []


def test_a_new_goroutine_is_named_and_its_name_stays_text(runs):
    found = profile_gains(runs("base"), runs("new", {**PROGRAM, (f'{W}pkg/x.<img src="a">\x1b',): 10.0}))
    assert named(found) == both('x.<img src="a">')
    assert found.gains[0].sentence.endswith("per second (none before).")
    for page in found.pages.values():
        assert "<img" not in page
        assert "&lt;img" in page


def test_a_gain_outside_warren_is_a_note(runs):
    found = profile_gains(runs("base"), runs("new", {**PROGRAM, GC: 30.0}))
    assert found.gains == []
    assert found.notes[0].startswith("Code outside Warren's functions")


def test_one_run_a_side_gives_only_graphs(runs):
    found = profile_gains(runs("base", count=1), runs("new", TWICE, count=1))
    assert (found.gains, len(found.pages)) == ([], 2)
    assert "fewer than two runs per side" in found.notes[0]


@pytest.mark.slow
def test_equal_programs_rarely_have_a_gain(runs, monkeypatch):
    program = {**PROGRAM, **{(f"{W}pkg/jobs.job{index}",): 3.0 for index in range(15)}}
    usage = {folder: read_usage(folder) for folder in runs("same", program, count=40)}
    monkeypatch.setattr(module, "read_usage", lambda folder, heap: usage[folder])
    monkeypatch.setattr(module, "runs_flame_graph", lambda *_arguments: "")
    source = random.Random(2)
    draws = [source.sample(list(usage), 10) for _draw in range(60)]
    assert sum(bool(profile_gains(draw[:5], draw[5:]).gains) for draw in draws) <= 3


def test_cpu_profiles_that_miss_the_latency_step_are_left_out(runs):
    found = profile_gains(runs("base"), [*runs("new", TWICE), *runs("early", TWICE, count=2, cpu_seconds=16)])
    assert named(found) == both("api.(*Server).ListServices")
    assert 85 < int(re.search(r"\(\+(\d+) %", found.gains[0].sentence)[1]) < 115
    assert found.notes == [
        "In 2 of 12 runs, the CPU profile covers little or none of the latency step: raise warren_load_profile_seconds."
    ]


@pytest.mark.parametrize(
    ("damage", "note"),
    [
        (lambda run: (run / "results.json").unlink(), "results.json is missing or damaged"),
        (lambda run: (run / "results.json").write_text("{"), "results.json is missing or damaged"),
        (lambda run: (run / "results.json").write_text("[]"), "results.json is missing or damaged"),
        (lambda run: edit(run, lambda it: captures(it).clear()), "no profiles were taken"),
        (lambda run: (run / "profiles/manager-1-load-cpu.pb.gz").unlink(), "load-cpu.pb.gz is missing or damaged"),
        (lambda run: (run / "profiles/manager-1-after-allocs.pb.gz").write_text("x"), "allocs.pb.gz is missing or"),
        (lambda run: (run / "samples/latency-samples.csv.gz").write_text("x"), "samples.csv.gz is damaged"),
        (lambda run: edit(run, lambda it: captures(it).pop()), "manager-1 has no after allocs profile"),
        (lambda run: edit(run, lambda it: captures(it)[2].update(pid=8)), "manager-1 was restarted"),
        (lambda run: edit(run, lambda it: captures(it)[0].update(began=None)), "results.json is missing or damaged"),
        (lambda run: edit(run, lambda it: captures(it)[0].update(seconds=0)), "list of profiles"),
        (lambda run: edit(run, lambda it: captures(it)[0].update(file="../x.pb.gz")), "no load cpu profile"),
        (lambda run: edit(run, lambda it: it.update(environment={"program": {"simulator": True}})), "simulator"),
    ],
)
def test_a_damaged_run_is_a_note_and_the_others_count(runs, damage, note):
    new = runs("new", TWICE)
    damage(new[0])
    found = profile_gains(runs("base"), new)
    assert named(found) == both("api.(*Server).ListServices")
    (only,) = found.notes
    assert only.startswith("In new run new-0, ")
    assert note in only


def test_a_run_without_one_of_the_managers_is_left_out(runs):
    found = profile_gains([*runs("base", count=2, managers=2), *runs("part", count=1)], runs("new", managers=2))
    assert found.notes == [
        "Skipped 1 run in which not all 2 managers were profiled.",
        "With fewer than 4 runs per side, profiles can detect only very large increases.",
    ]


def test_a_side_without_runs_is_a_note(runs):
    found = profile_gains(runs("base", count=1), [])
    assert (found.gains, found.pages) == ([], {})
    assert "the new runs have no profiles" in found.notes[0]


def test_calls_are_those_answered_and_the_warm_up(tmp_path):
    (tmp_path / "samples").mkdir()
    for name, table in {
        "latency": "origin_unix_s,done_s,error,method\n100,1,,GetService\n100,2,refused,GetService\n",
        "create": "origin_unix_s,done_s,attempts,error\n50,1,1,\n50,,1,\n",
        "cleanup-deletes": "origin_unix_s,service_id,done_s,error\n200,a,3,\n",
        "await": "container,service\na,b\n",
    }.items():
        (tmp_path / f"samples/{name}-samples.csv.gz").write_bytes(gzip.compress(table.encode()))
    latency = {"started": 100, "mix": {"GetService": 1}, "warm_up": {"seconds": 2, "calls": 2}}
    measurements = document_with({"measurements": {"latency": latency, "await": None}})["measurements"]
    assert list(answered_calls(tmp_path, measurements)) == [
        *(("DeleteService", 203), ("CreateService", 51)),
        *(("GetService", time) for time in (101, 99, 98)),
    ]


@pytest.mark.parametrize(
    "suffix", ["", ".func1", ".func2.1", ".gowrap1", "-fm", "-range1", "[go.shape.int]", ".(*Store).List.func3"]
)
def test_what_the_compiler_adds_to_a_name_is_dropped(suffix):
    assert stable_name(SCHEDULE + suffix) == SCHEDULE


def test_an_interceptor_pays_for_what_it_does_outside_the_handler(runs):
    found = profile_gains(runs("base"), runs("new", {**PROGRAM, (*GRPC, "encoding/json.Marshal"): 0.7}))
    assert named(found) == both("api.MetricsInterceptor")
    assert found.gains[0].sentence.endswith("most of it in json.Marshal.")


def test_a_round_has_its_heap_and_needs_no_baseline_of_allocations(tmp_path):
    folder = write_run(tmp_path, PROGRAM, random.Random(1))
    document = json.loads((folder / "results.json").read_text())
    cpu, _baseline, after = document["measurements"]["profiles"]["captures"]
    in_use = after | {"moment": "load", "profile": "heap", "file": "manager-1-load-heap.pb.gz"}
    (folder / "profiles" / in_use["file"]).write_bytes(
        encoded(heap([Sample(stack([LOOP]), (9, 9 * NOTED, 2, 2 * NOTED), ())]))
    )
    document["measurements"]["profiles"]["captures"] = [cpu, in_use, after | {"from_start": True}]
    (folder / "results.json").write_text(json.dumps(document))
    usage, problems = read_usage(folder, heap=True)
    assert not problems
    assert usage["allocations", "managers"].seconds == 30
    assert list(usage["heap", "managers"].stacks.values()) == [2 * NOTED]


def test_calls_that_only_one_profile_has_are_not_compared():
    usage, notes = RunUsage({"owner": 100.0}, 10, 1), []
    share = FunctionUsage(HANDLER, "ListServices", [usage], [usage, usage])
    assert not list(module._candidates(("CPU", "managers"), [share], 100.0, {HANDLER}, notes))
    assert notes == ["The CPU of ListServices calls cannot be compared, because too few profiles contain such calls."]
