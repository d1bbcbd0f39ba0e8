# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import gzip
import json
import shutil
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.profiles.pprof import reading
from ansible_collections.warren.load.plugins.plugin_utils.report.html import charts_capacity
from ansible_collections.warren.load.plugins.plugin_utils.report.html.page import BUILDERS, charts
from ansible_collections.warren.load.plugins.plugin_utils.report.html.series import ChartedRun
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

UNIT = Path(__file__).parents[4]
ZERO = 1_800_000_000
CALLS = "origin_unix_s,intended_s,sent_s,done_s,error,method"
USAGE = "time,name,pid,start,rss_bytes,private_bytes,cpu_s,open_files,threads"
METRICS = "time,name,metric,value"
MB = 1 << 20


class Stored:
    def __init__(self, folder):
        self.folder = folder
        self.document = {"run": {"started": "2027-01-15T08:00:00+00:00", "marks": []}, "measurements": {}}
        (folder / "samples").mkdir()

    def csv(self, name, header, *rows):
        path = self.folder / "samples" / f"{name}.csv.gz"
        path.write_bytes(gzip.compress("\n".join([header, *rows, ""]).encode()))
        return path

    def journal(self, *events):
        common = {"phase": "create", "options": {"image": "a", "replicas": 1}}
        lines = [
            json.dumps({"t": ZERO + at, "at": ZERO + at, **common, "event": kind, **more}) + "\n"
            for at, kind, more in events
        ]
        (self.folder / "samples/journal.jsonl").write_text("".join(lines))

    def charts(self):
        return {chart.id: chart for chart in charts(ChartedRun(document_with(self.document), self.folder))}


@pytest.fixture
def run(tmp_path):
    return Stored(tmp_path)


def plotted(chart, name):
    trace = next(trace for trace in chart.figure["data"] if trace.get("name") == name)
    return {x: y for x, y in zip(trace["x"], trace["y"], strict=True) if y is not None}


def level(chart, name, at):
    return [y for x, y in plotted(chart, name).items() if x <= at][-1]


def reads(origin=10):
    """100 calls in one second, of 1 to 100 ms from when they were due, each sent 0.5 ms late."""
    return [f"{ZERO + origin},{n / 200},{n / 200 + 0.0005},{n / 200 + n / 1000},,List" for n in range(1, 101)]


def test_latency_equals_the_samples(run):
    run.csv("latency-samples", CALLS, *reads(), f"{ZERO + 10},2,2,7,late (DEADLINE_EXCEEDED),List")
    run.csv("create-reads-samples", CALLS, f"{ZERO + 3},0,0,0.25,,List")
    run.csv("cleanup-deletes-samples", "origin_unix_s,service_id,sent_s,done_s,error", f"{ZERO + 20},a,0,0.04,")
    found = run.charts()
    assert plotted(found["latency"], "p50") == {3.5: 250, 10.5: 50}
    assert plotted(found["latency"], "max") == {3.5: 250, 10.5: 100}
    assert plotted(found["latency"], "failed") == {12.5: 5000}
    assert plotted(found["latency"], "slowest delete") == {20.5: 40}
    assert plotted(found["calls"], "reads") == {3.5: 1, 10.5: 100}
    assert ["failed: late (DEADLINE_EXCEEDED)", "1", "12", "12"] in found["calls"].table.rows
    curve = plotted(found["distribution"], "reads (latency)")
    assert (curve[1], curve[2], curve[10], curve[100]) == (1, 50, 90, 100)
    heat = found["latency-heat"].figure["data"][0]
    for low, high, row in zip(heat["y"], heat["y"][1:], heat["z"], strict=False):
        assert (row[10] or 0) == sum(low <= took < high for took in range(1, 101))
    assert sum(count or 0 for row in heat["z"] for count in row) == 102


def test_the_distribution_shows_the_limits_that_were_judged(run):
    run.csv("latency-samples", CALLS, *reads())
    objective = {"id": "api-latency-p99", "statistic": "max", "limit": 80, "unit": "ms"}
    run.document["judgement"] = {"objectives": [objective]}
    assert plotted(run.charts()["distribution"], "limits on reads") == {100: 80}
    assert "max first exceeded 80 ms at 10 s" in run.charts()["latency"].summary


def test_a_follower_that_refuses_a_probe_is_no_error(run):
    rows = [f"{ZERO},1,1,1.1,not the leader (UNKNOWN),m2,Delete", f"{ZERO},2,2,2.1,refused (UNAVAILABLE),m1,Delete"]
    run.csv("probe-samples", "origin_unix_s,intended_s,sent_s,done_s,error,manager,method", *rows)
    assert plotted(run.charts()["calls"], "failed") == {2.5: 1}


def test_containers_follow_scaling_loss_and_deletion(run):
    run.journal(
        (1, "create", {"service": "a", "replicas": 2}),
        (1.1, "created", {"service": "a", "id": "A"}),
        (2, "create", {"service": "never-placed", "replicas": 5}),
        (2.1, "created", {"service": "never-placed", "id": "B"}),
        (2.2, "create", {"service": "refused", "replicas": 7}),
        (2.3, "failed", {"service": "refused", "id": ""}),
        (6, "containers", {"of": {"A": ["c1", "c2"], "probe": ["p"]}}),
        (8, "records", {"of": {"A": 2}, "ended": []}),
        (10, "rollout", {"replicas": {"A": 3}}),
        (12, "containers", {"of": {"A": ["c3"]}}),
        (14, "records", {"of": {"A": 3}, "ended": []}),
        (16, "records", {"of": {"A": 1}, "ended": ["c1", "c2"]}),
        (20, "delete", {"ids": ["A", "B"]}),
    )
    run.csv("await-samples", "container,service,scheduling_latency_s,create_to_running_s", "c1,a,3,7", "c2,a,3.5,7")
    chart, times = run.charts()["containers"], (3, 4, 5, 9, 11, 13, 15, 17, 21)
    assert [level(chart, "created", at) for at in times] == [7, 7, 7, 7, 8, 8, 8, 8, 0]
    assert [level(chart, "scheduled", at) for at in times] == [0, 1, 2, 2, 2, 3, 3, 1, 0]
    assert [level(chart, "running", at) for at in times] == [0, 0, 0, 2, 2, 2, 3, 1, 0]


def test_lost_workers_are_charted_with_their_missed_heartbeats(run):
    run.document["environment"] = {"workers_ready": 10}
    run.journal((10, "workers", {"ready": 10}))
    assert "workers" not in run.charts()
    run.document["measurements"]["hollow"] = {"missed_deadlines": 31}
    run.journal((10, "workers", {"ready": 10}), (20, "workers", {"ready": 4}))
    chart = run.charts()["workers"]
    assert plotted(chart, "ready") == {0: 10, 10: 10, 20: 4}
    assert "missing at 20 s" in chart.summary
    assert "31 heartbeat deadlines" in chart.summary


def test_resources_are_on_the_generators_clock(run):
    hosts = [{"name": name, "cores": 4, "clock_offset": {"value": ahead}} for name, ahead in (("g", 1), ("a:b", 101))]
    run.document["environment"] = {"generator": "g", "hosts": hosts}
    rows = [
        f"{ZERO + 101 + at},m,1,1,{size * MB},1,{cpu},1,1" for at, size, cpu in ((1, 10, 5), (2, 30, 5.5), (3, 20, 0))
    ]
    run.csv("resources-a_b", USAGE, *rows)
    busy = [f"{ZERO + 102},-,cpu_busy_s,7", f"{ZERO + 103},-,cpu_busy_s,10"]
    run.csv("metrics-a_b", METRICS, f"{ZERO + 102},m,go_goroutines,40", *busy)
    found = run.charts()
    assert plotted(found["memory"], "m") == {1.5: 10, 2.5: 30, 3.5: 20}
    assert plotted(found["cpu"], "m") == {1.5: 50}  # the restart is no negative rate
    assert plotted(found["host-cpu"], "a_b") == {1.5: 75}
    assert plotted(found["goroutines"], "m") == {1.5: 40, 2.5: 40}


def test_a_hundred_workers_are_a_band_with_named_outliers(run):
    run.csv("resources-h", USAGE, *(f"{ZERO + 1},worker-{n},1,1,{n * MB},1,1,1,1" for n in range(1, 101)))
    assert {trace["name"]: trace["y"][-1] for trace in run.charts()["memory"].figure["data"]} == {
        "workers: lowest": 1,
        "workers: median": 50.5,
        "100 workers: range": 100,
        "worker-98": 98,
        "worker-99": 99,
        "worker-100": 100,
    }


def test_time_charts_share_the_axis_and_the_shading(run):
    run.journal((9, "phase-begins", {"step": "latency"}), (12, "phase-ended", {"step": "latency"}))
    fault = {"kind": "fault", "what": "pause", "target": "m", "start": 10, "end": 11}
    run.document["timeline"] = {"zero": ZERO, "intervals": [fault]}
    run.csv("latency-samples", CALLS, *reads())
    run.csv("resources-h", USAGE, f"{ZERO + 30},m,1,1,1,1,1,1,1")
    found = run.charts()
    for name in ("latency", "latency-heat", "calls", "memory"):
        layout = found[name].figure["layout"]
        assert layout["xaxis"]["range"] == [0, 31]
        assert [(span["name"], span["x0"], span["x1"]) for span in layout["meta"]["spans"]] == [
            ("pause m", 10, 11),
            ("latency", 9, 12),
        ]


def test_soak_and_leak_trends(run):
    rate = {"value": 2.0, "low": 1.0, "high": 3.0}
    held = {"process": "m", "what": "heap", "unit": "KB", "before": 5, "after": 9, "grew": True, "per_service": rate}
    run.document["measurements"] = {
        "hold": {"started": ZERO + 2},
        "resources": {"memory_growth": rate},
        "leaks": {"held": [held | {"points": [[0, 5], [2, 9]]}]},
    }
    run.csv("resources-h", USAGE, *(f"{ZERO + at},m,1,1,1,{at * at * MB},1,1,1" for at in range(5)))
    found = run.charts()
    assert plotted(found["soak-memory"], "m") == {2.5: 0, 3.5: 5, 4.5: 12}
    assert "2 (1 to 3) MB per minute" in found["soak-memory"].summary
    assert plotted(found["leak-heap"], "m") == {0: 5, 2: 9}


def test_a_flame_graph_adds_up_to_its_profile_and_a_damaged_one_is_skipped(run):
    (run.folder / "profiles").mkdir()
    shutil.copy(UNIT / "fixtures/pprof/cpu.pb.gz", run.folder / "profiles")
    (run.folder / "profiles/heap.pb.gz").write_bytes(b"damaged")
    common = {"process": "m", "kind": "manager", "moment": "load", "began": 0, "seconds": 1}
    captures = [common | {"profile": name, "file": f"{name}.pb.gz"} for name in ("cpu", "heap")]
    run.document["measurements"]["profiles"] = {"captures": captures}
    (chart,) = run.charts().values()
    icicle, profile = chart.figure["data"][0], reading.read(run.folder / "profiles/cpu.pb.gz")
    assert icicle["values"][0] == profile.totals[profile.column()]
    for frame, value in zip(icicle["ids"], icicle["values"], strict=True):
        assert value >= sum(v for parent, v in zip(icicle["parents"], icicle["values"], strict=True) if parent == frame)


def test_names_stay_text(run):
    name = "<a href=x>%{y}&lt;</a>"
    run.csv("resources-h", USAGE, f"{ZERO + 1},{name},1,1,1,1,1,1,1")
    run.journal((1, "phase-begins", {"step": name}))
    run.document["measurements"]["await"] = {"placement": {name: 3}}
    found = run.charts()
    for key in ("timeline", "memory", "placement"):
        text = json.dumps(found[key].figure)
        assert "&lt;a href=x&gt;&#37;{y}&amp;lt;" in text
        assert "<a" not in text
    assert found["placement"].table.rows == [[name, "3"]]


def test_simulated_and_hollow_figures_are_marked(run):
    run.document["run"]["marks"] = ["simulator", "hollow"]
    run.document["measurements"]["await"] = {"placement": {"w": 3}}
    run.csv("latency-samples", CALLS, *reads())
    found = run.charts()
    assert found["latency"].title == "Latency percentiles (simulated)"
    assert found["placement"].title == "Placement by node (simulated, hollow workers)"


def test_a_killed_steps_plain_file_is_read_up_to_its_last_whole_row(run):
    damaged = ["x,y", f"{ZERO},1,1,nan,,List", "1e300,1,1,2,,List", f"{ZERO},1,1,inf,,List"]
    text = "\n".join([CALLS, *damaged, *reads(), f"{ZERO},1,1,2,,Li"])
    (run.folder / "samples/latency-samples.csv").write_text(text)
    assert plotted(run.charts()["calls"], "reads") == {10.5: 100}


@pytest.mark.parametrize("release", ["2c78807", "7f81323"])
def test_stored_runs_are_charted_and_damage_costs_only_some_charts(release, tmp_path):
    source = UNPACKED / release / "results"
    folder = shutil.copytree(source, tmp_path / "run")
    document = load(folder / "results.json")
    stored = ChartedRun(document, folder)
    whole = {chart.id for build in BUILDERS for chart in build(stored)}  # no builder may raise
    assert stored.damage() == []
    assert whole >= {"timeline", "containers", "memory", "distribution", "placement"}
    for path in sorted((folder / "samples").iterdir()):
        content = path.read_bytes()
        for damaged in (b"", content[: len(content) // 2], content[:40] + bytes(range(256)) + content[40:]):
            path.write_bytes(damaged)
            assert {chart.id for chart in charts(ChartedRun(document, folder))} >= {"distribution", "placement"}
        path.write_bytes(content)
    assert charts(ChartedRun(document_with({}), tmp_path / "missing")) == []


def test_rows_that_are_no_finite_numbers_are_skipped(run):
    run.csv("latency-samples", CALLS, f"{ZERO},0,0,0.25,,List", f"{ZERO},1,1,soon,,List")
    run.csv("metrics-node", METRICS, *(f"{ZERO + 1},m1,go_goroutines,{value}" for value in ("inf", "many", 7)))
    stored = ChartedRun(document_with(run.document), run.folder)
    assert stored.calls.of("reads").total() == {250: 1}
    assert [metrics.last_time for metrics in stored.metrics.values()] == [1]
    run.journal((3, "phase-ended", {}))
    assert plotted(run.charts()["goroutines"], "m1") == {1.5: 7}


def test_a_fault_step_is_no_span_of_its_own(run):
    run.journal((1, "phase-begins", {}), (2, "phase-begins", {"phase": "faults"}))
    assert [span.name for span in ChartedRun(document_with(run.document), run.folder).spans] == ["create"]


def test_lost_workers_are_drawn_from_the_polls_and_the_metrics(run):
    changes = [{"node": "w1", "status": status, "time": ZERO + at} for at, status in ((5, "down"), (9, "ready"))]
    run.document["measurements"]["recovery"] = {"ready_most": 3, "changes": changes}
    run.csv("metrics-node", METRICS, f'{ZERO + 6},m1,"warren_nodes_total{{role=""worker"",status=""down""}}",1')
    chart = run.charts()["workers"]
    assert [level(chart, "ready", at) for at in (6, 10)] == [2, 3]
    assert level(chart, "down, per m1's metrics", 7) == 1


def test_the_goroutine_chart_names_the_fastest_growth(run):
    run.journal((10, "phase-ended", {}))
    run.document["measurements"]["resources"] = {"goroutines_growth": {"value": 4, "low": 3, "high": 5}}
    run.csv("metrics-node", METRICS, f"{ZERO + 1},m1,go_goroutines,7", f"{ZERO + 9},m1,go_goroutines,9")
    assert "the fastest sustained growth is 4 (3 to 5) per minute" in repr(run.charts()["goroutines"])


def test_a_search_has_no_chart_of_what_no_size_measured(run, monkeypatch):
    size = dict.fromkeys(("latency_p50", "scheduler_time", "memory", "cpu")) | {
        **dict.fromkeys(("started", "ended", "size", "nodes", "services", "containers"), 9),
        "recovery": False,
        "failures": [{"cause": "crash", "of": "warren", "evidence": ""}],
    }
    run.document["measurements"]["capacity"] = {"dimension": "services", "sizes": [size]}
    monkeypatch.setattr(charts_capacity, "fit_growth_curves", lambda _sizes: {})
    assert not list(charts_capacity.against_size(ChartedRun(document_with(run.document), run.folder)))


@pytest.mark.parametrize("cores", [{"cores": 8}, {"cores": 1.5, "_machine_cores": 8}])
def test_the_busy_time_of_a_machine_is_a_share_of_all_its_cores(run, cores):
    run.document["environment"] = {"hosts": [{"name": "a", **cores}]}
    run.journal((3, "phase-ended", {}))
    run.csv("metrics-a", METRICS, f"{ZERO + 1},-,cpu_busy_s,10", f"{ZERO + 2},-,cpu_busy_s,12")
    assert plotted(run.charts()["host-cpu"], "a") == {1.5: 25}


def damage(run):
    charted = ChartedRun(document_with(run.document), run.folder)
    charts(charted)
    return " ".join(charted.damage())


@pytest.mark.parametrize("name", ["latency-samples.csv.gz", "resources-host.csv", "journal.jsonl"])
@pytest.mark.parametrize("harm", ["cut", "garbled", "deleted"])
def test_a_damaged_or_missing_file_is_named(run, name, harm):
    run.csv("latency-samples", CALLS, *reads())
    (run.folder / "samples/resources-host.csv").write_text(f"{USAGE}\n" + f"{ZERO},m,1,1,1,1,1,1,1\n" * 9)
    run.journal((0, "step_begins", {}), (1, "step_ends", {}))
    run.document["files"] = [f"samples/{name}"]
    assert damage(run) == ""
    path = run.folder / "samples" / name
    content = path.read_bytes()
    path.unlink()
    if harm != "deleted":
        path.write_bytes(content[:-15] if harm == "cut" else content[:-15] + b"\n\0" + content[-15:])
    assert name in damage(run)
