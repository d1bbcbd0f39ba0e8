# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole run in process: what each error stops, and what still happens after it."""

from __future__ import annotations

import shlex

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import shell
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings import cause_rules
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes.raft_times import COMMIT
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.terminal_summary import summary
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.process_measures import annotate_peaks

pytestmark = pytest.mark.usefixtures("plain_shell")

SLEEP = {"kind": "calls", "rpc": "ListServices", "state": "sleeping"}


def site(function="api.slow", families=("calls",), **more):
    frames = [f"{function} (server.go:12)", "api.caller (server.go:40)"]
    common = {"process": "manager-1", "share": 90.0, "total": 1.0, "profile": "results/a.pb.gz"}
    return {"function": function, "frames": frames, "families": list(families), **common, **more}


def miss(options, name, verdict="fail"):
    row = next(row for row in options["judgement"]["judgements"] if row["id"] == name)
    row.update(verdict=verdict, level="missed", failing=True, value=900.0, limit=100, note="")
    row["advice"] = [f"First for {name}.", f"Second for {name}."]


def report(options, sites=(), **manager):
    options["measurements"]["sites"] = list(sites)
    options["measurements"]["latency"]["mix"] = {"ListServices": 1}
    options["measurements"]["resources"]["managers"][0] |= manager
    return content(assemble(options))


def top(found):
    return " ".join(" ".join(render(summary(found)).splitlines()[:10]).split())


@pytest.mark.parametrize(
    ("objective", "found", "words"),
    [
        ("api-latency-p50", site(**SLEEP), "90 % of the ListServices calls in progress on manager-1 were sleeping in"),
        (
            "api-latency-p50",
            site(kind="cpu"),
            "90 % of the CPU time of manager-1, which used 1 cores while profiled, is spent in",
        ),
        (
            "manager-memory",
            site(kind="heap", families=["memory"], total=600.0),
            "600 MB heap of manager-1 was allocated in",
        ),
    ],
)
def test_the_function_and_line_are_in_the_first_ten_lines(small, objective, found, words):
    miss(small, objective)
    assert f"{words} api.slow (server.go:12), called by api.caller (server.go:40)." in top(report(small, [found]))


def test_the_holder_of_a_lock_is_named(small):
    miss(small, "api-latency-p99")
    holder = {"frames": ["scheduler.pass (scheduler.go:7)"], "state": "sleeping", "share": 100.0}
    found = report(small, [site(**SLEEP | {"state": "lock", "holder": holder})])
    assert "The likely holder is a goroutine that was sleeping in scheduler.pass (scheduler.go:7)." in top(found)


@pytest.mark.parametrize("found", [site(kind="cpu", total=0.1), site(**SLEEP | {"rpc": "Heartbeat"})])
def test_a_site_that_cannot_explain_the_miss_is_not_named(small, found):
    miss(small, "api-latency-p50")
    assert "api.slow" not in render(summary(report(small, [found])))


@pytest.mark.parametrize("verdict", ["fail", "invalid", "inconclusive"])
def test_misses_with_the_same_cause_are_one_entry(small, verdict):
    miss(small, "api-latency-p50")
    miss(small, "scheduler-latency", verdict)
    (problem,) = report(small, [site(kind="cpu", families=["calls", "containers"])]).problems
    assert problem.objectives == ["api-latency-p50", "scheduler-latency"]


def test_a_profile_does_not_explain_a_wrong_count(small):
    miss(small, "containers-stable")
    assert "api.slow" not in render(summary(report(small, [site(kind="cpu", families=["containers"])])))


def test_the_command_keeps_a_path_with_spaces_whole(small):
    miss(small, "api-latency-p50")
    (problem,) = report(small, [site("api.(*Server).Slow", kind="cpu", profile="my results/a.pb.gz")]).problems
    assert shlex.split(problem.command)[2:] == [
        *("-e", '{"file": "my results/a.pb.gz"}', "-e", "view=list", "-e", "function=Server..Slow")
    ]


def test_a_slow_disk_comes_before_the_code_that_waits_for_it(small):
    miss(small, "scheduler-latency")
    metrics = {f"{COMMIT}_sum": {"start": 0, "end": 9, "max": 9}, f"{COMMIT}_count": {"start": 0, "end": 90, "max": 90}}
    waiting = site(kind="scheduler", state="raft", families=["containers"])
    (problem,) = report(small, [waiting], disk={"sync_p50": 40.0}, metrics=metrics).problems
    assert problem.evidence[0].endswith("(limit 10 ms), and a Raft commit took 100 ms on average.")
    assert problem.advice == (
        "Put the managers' data on a faster disk. Warren can batch its commits, but must sync each before it answers, "
        "or a power cut loses writes."
    )


@pytest.mark.parametrize(
    "slow",
    [
        {"disk": {"sync_p50": 40.0}},
        {"round_trips": {"manager-2": 35.0}},
        {"sites": [site(kind="scheduler", state="raft", families=["containers"])]},
    ],
    ids=["disk", "network", "profile"],
)
@pytest.mark.parametrize(
    ("started", "waited", "blames_commits"),
    [
        (0, {}, False),
        (140, {}, True),
        (None, {}, True),
        (0, {"unscheduled": 100}, True),
        (0, {"scheduling_latency": {"max": 290.0}}, True),
        (0, {"nodes_ready": 0}, True),
    ],
    ids=["not started", "not reported", "not watched", "not placed", "placed late", "workers down"],
)
def test_slow_commits_do_not_explain_containers_that_workers_did_not_start(
    small, slow, started, waited, blames_commits
):
    miss(small, "containers-running")
    pending = {"expected": 150, "running": 0, "states": {"pending": 150}, "settled": False, "duration": 300.0}
    small["measurements"]["await"] |= pending | {"nodes_ready": 2, "scheduling_latency": {"max": 8.0}} | waited
    small["measurements"]["containers"] = {"hosts": ["worker-1"], "started": started}
    (problem,) = report(small, **slow).problems
    assert ("warren_load_image_pull=before" not in problem.advice) is blames_commits
    assert ("containerd had started 0 of them" in problem.evidence[0]) is not blames_commits


@pytest.mark.parametrize(
    ("manager", "words"),
    [
        ({"disk": {"sync_p50": 40.0}}, "is slow: a sync took 40 ms"),
        ({"round_trips": {"manager-2": 35.0}}, "to manager-2 took 35 ms"),
    ],
)
def test_slow_hardware_leads_the_warnings_of_a_passing_run(small, manager, words):
    assert words in report(small, **manager).warnings[0].sentence


def test_fast_hardware_is_no_finding(small):
    found = report(small, disk={"sync_p50": 1.0, "free": 5000.0}, round_trips={"manager-2": 0.3})
    assert not [finding for finding in found.findings if finding.id.startswith(("slow-", "disk-"))]


def test_an_idle_scheduler_is_named_only_without_a_better_cause(small):
    miss(small, "scheduler-latency")
    idle = site("scheduler.run", ["containers"], kind="scheduler", state="blocked")
    assert "scheduler.run" in top(report(small, [idle]))
    (problem,) = report(small, [idle, site(families=["containers"], kind="cpu")]).problems
    assert not [text for text in problem.evidence if "scheduler.run" in text]


@pytest.mark.parametrize(("objective", "phase"), [("containers-running", "await"), ("process-stability", "cleanup")])
def test_a_phase_that_fails_as_a_consequence_is_no_entry(small, objective, phase):
    miss(small, objective)
    small["phases"] = [{"name": phase, "status": "failed", "duration": None, "error": "no reply"}]
    found = report(small)
    assert len(found.problems) == 1
    assert "✗ The phase" not in render(summary(found))


def test_a_busy_host_gets_no_advice_if_the_run_fails_anyway(small):
    miss(small, "manager-memory")
    miss(small, "api-latency-p50", "invalid")
    text = render(summary(report(small)))
    assert "Run again" not in text


def test_a_busy_function_is_named_once(small):
    miss(small, "api-latency-p50")
    running = site(**SLEEP | {"state": "running"}, families=["calls", "reads"])
    (problem,) = report(small, [site(kind="cpu"), running]).problems
    assert sum("api.slow" in text for text in problem.evidence) == 1


def test_a_slow_disk_does_not_hide_a_sleep(small):
    miss(small, "scheduler-latency")
    sleeping = site(kind="scheduler", state="sleeping", families=["containers"])
    (problem,) = report(small, [sleeping], disk={"sync_p50": 11.0}).problems
    assert "api.slow" in problem.evidence[0]
    assert problem.command.endswith("-e view=stacks -e function=api.slow")


def test_ordinary_heartbeats_do_not_displace_a_slow_timer(small):
    miss(small, "scheduler-latency")
    idle = site("scheduler.run", ["containers"], kind="scheduler", state="blocked")
    beating = site(families=["containers"], kind="calls", rpc="Heartbeat", state="raft")
    assert "scheduler.run" in top(report(small, [idle, beating]))


def test_a_sleep_leads_even_on_a_busy_host(small):
    miss(small, "api-latency-p50", "invalid")
    next(row for row in small["judgement"]["judgements"] if row["id"] == "api-latency-p50")["note"] = "a busy host"
    (problem,) = report(small, [site("api.Pad[go.shape.[]uint8]", **SLEEP)]).problems
    assert "were sleeping in api.Pad" in problem.evidence[0]
    assert problem.command.endswith("function=Pad")


def test_the_cleanup_command_has_the_run_s_inventory(small):
    miss(small, "no-leftover")
    small["measurements"]["cleanup"]["containers_left"] = 3
    small["run"]["command"] = {"inventory": ["my hosts.yml"], "playbooks": ["load.yml"], "settings": {}}
    assert report(small).problems[0].command.endswith(f"-i 'my hosts.yml' {shell.playbook('cleanup')}")


def probed(options, median, longest):
    latency = {"p50": {"value": median, "unit": "s"}, "max": {"value": longest, "unit": "s"}}
    counts = {"sent": 40, "failed": 0, "unplaced": 0}
    options["measurements"]["latency"]["probes"] = {**counts, "scheduling_latency": latency}


@pytest.mark.parametrize(("median", "blamed"), [(9.7, True), (3.4, False)], ids=["slow timer", "rare stall"])
def test_the_timer_is_blamed_only_if_the_typical_wait_is_long(small, median, blamed):
    miss(small, "scheduler-latency")
    probed(small, median, 20.5)
    idle = site("scheduler.run", ["containers"], kind="scheduler", state="blocked", frames=["scheduler.run (s.go:1)"])
    text = top(report(small, [idle]))
    assert ("scheduler.run" in text) == blamed
    assert ("half of the probe services were placed within 3.4 s, but the slowest took 20.5 s" in text) != blamed


def test_an_idle_scheduler_is_no_clue_to_containers_that_were_never_placed(small):
    miss(small, "scheduler-latency")
    probed(small, 60, 60)
    small["measurements"]["latency"]["probes"]["unplaced"] = 40
    idle = site("scheduler.run", ["containers"], kind="scheduler", state="blocked", frames=["scheduler.run (s.go:1)"])
    assert "scheduler.run" not in top(report(small, [idle]))


def test_a_rare_stall_inside_a_pass_is_named(small):
    miss(small, "scheduler-latency")
    probed(small, 3.4, 20.5)
    blocked = site("scheduler.pass", ["containers"], kind="scheduler", state="blocked")
    assert "scheduler.pass" in top(report(small, [blocked]))


@pytest.mark.parametrize(("mapped", "named"), [(417.0, True), (60.0, False), (None, False)])
def test_mapped_files_are_named_if_they_are_most_of_the_peak(small, mapped, named):
    miss(small, "manager-memory")
    found = report(small, rss_peak=580.0, mapped_at_peak=mapped, disk={"raft_log": 392.0, "database": 16.0})
    sentence = "417 MB of the 580 MB peak of manager-1 were mapped files, not heap."
    assert (f"{sentence} Its Raft log grew to 392 MB, and its database to 16 MB." in top(found)) == named


@pytest.mark.parametrize(("mapped", "blamed", "spared"), [(438.0, "Apply", "Persist"), (60.0, "Persist", "Apply")])
def test_memory_is_blamed_on_the_raft_log_s_writer_or_on_the_heap(small, mapped, blamed, spared):
    miss(small, "manager-memory")
    heap = site("manager.Persist", ["memory"], kind="heap")
    writer = site("manager.Apply", ["memory"], kind="calls", rpc="Heartbeat", state="raft")
    reader = site("api.List", ["memory"], kind="calls", rpc="ListContainers", state="running")
    (problem,) = report(small, [heap, writer, reader], rss_peak=556.0, mapped_at_peak=mapped).problems
    assert problem.command.endswith(f"function=manager.{blamed}")
    assert not [line for line in problem.evidence if spared in line or "api.List" in line]
    assert ("were mapped files" in problem.evidence[0]) == (blamed == "Apply")


def test_the_cause_of_the_first_miss_precedes_that_of_a_consequence(small):
    for name in ("containers-running", "scheduler-latency", "api-latency-p50"):
        miss(small, name)
    waiting = site("api.wait", **SLEEP | {"state": "lock", "share": 100.0})
    (problem,) = report(small, [waiting, site("api.scan", ["containers"], kind="cpu")]).problems
    assert "api.scan" in problem.evidence[0]


@pytest.mark.parametrize(("sync", "late", "named"), [(5.0, 3, True), (5.0, 0, False), (1.0, 3, False)])
def test_a_disk_of_middling_speed_is_named_if_heartbeats_were_late(small, sync, late, named):
    small["measurements"]["await"]["placement"] = {"worker-1": 600}
    small["measurements"]["hollow"]["missed_deadlines"] = late
    found = report(small, disk={"sync_p50": sync}, seconds_syncing=60).findings
    assert any("The disk of manager-1 is slow" in finding.sentence for finding in found) == named


def slow_disks(measurements, sync, commits="0:0 60:6000"):
    manager = {"name": "manager-1", "disk": {"sync_p50": sync}, "counters": {"commits": commits}}
    measurements.setdefault("resources", {})["managers"] = annotate_peaks({"managers": [manager]}, {})["managers"]
    return [finding.sentence for finding in cause_rules.disk(Evidence({"measurements": measurements}))]


@pytest.mark.parametrize(("sync", "named"), [(9.0, True), (5.0, True), (3.0, False)])
@pytest.mark.parametrize(
    "late", [{"hollow": {"missed_deadlines": 3}}, {"resources": {"workers": [{"log": {"heartbeats_failed": 3}}]}}]
)
def test_the_containers_of_all_workers_count_for_the_disk(late, sync, named):
    found = slow_disks({"await": {"placement": {f"worker-{n}": 6 for n in range(100)}}, **late}, sync)
    assert ["(for 600 containers and 100 workers, limit 3.57 ms)" in sentence for sentence in found] == (
        [True] if named else []
    )


@pytest.mark.parametrize(("cause", "named"), [("heartbeats", True), ("memory", False)])
def test_a_capacity_search_names_the_disk_for_the_size_that_failed(cause, named):
    held = {"size": 5, "containers": 500, "nodes": 100, "per_node": 5, "recovery": False, "failures": []}
    held |= {"services": 5, "started": 0.0, "ended": 1.0}
    failure = {"cause": cause, "of": "warren", "evidence": ""}
    failed = held | {"size": 6, "containers": 600, "per_node": 6, "failures": [failure]}
    found = slow_disks({"capacity": {"sizes": [held, failed]}}, 5.0)
    assert ["600 containers and 100 workers" in sentence for sentence in found] == ([True] if named else [])


@pytest.mark.parametrize("commits", ["0:0 5:600 60:700", ""])
def test_the_disk_is_not_blamed_for_commits_that_were_not_seen(commits):
    assert slow_disks({"await": {"placement": {"w": 600}}, "hollow": {"missed_deadlines": 3}}, 5.0, commits) == []


def test_a_late_heartbeat_is_one_finding(small):
    small["measurements"]["hollow"] |= {"missed_deadlines": 1, "errors": {"Heartbeat DEADLINE_EXCEEDED": 1}}
    times = {"p50": {"value": 900.0}, "p99": {"value": 5000.0}, "max": {"value": 5000.0}}
    row = {"caller": "hollow", "method": "Heartbeat", "calls": 40, "failed": 1, "refused": 0, "write": True, **times}
    small["measurements"]["rpcs"] = {"rows": [row | {"errors": {"DEADLINE_EXCEEDED": 1}}]}
    assert [finding.id for finding in report(small).findings if "eartbeat" in finding.sentence] == ["heartbeats-missed"]


def test_the_summary_has_the_cost_of_the_manager_in_one_line(small):
    disk = {"written": {"value": 120.0, "unit": "MB"}, "folder_growth": {"value": 3.0, "unit": "MB"}}
    found = report(small, cpu_share={"value": 12.0, "unit": "%"}, disk=disk, log={"size": {"value": 40, "unit": "KB"}})
    assert "CPU 12%, written 120MB, folder +3MB, log 40KB" in render(summary(found))


def test_what_delays_the_timed_lists_explains_the_reads_during_creates(small):
    miss(small, "reads-during-create-p50")
    miss(small, "api-latency-p50", "invalid")
    assert "were waiting for a lock in api.slow" in top(report(small, [site(**SLEEP | {"state": "lock"})]))


def commits(mean_ms):
    return {
        f"{COMMIT}_sum": {"start": 0, "end": mean_ms, "max": mean_ms},
        f"{COMMIT}_count": {"start": 0, "end": 1000, "max": 1000},
    }


@pytest.mark.parametrize("slow", [{"disk": {"sync_p50": 11.0}}, {"round_trips": {"manager-2": 11.0}}])
@pytest.mark.parametrize(
    ("missed", "commit_ms", "late_heartbeats", "blamed"),
    [
        (["containers-stable"], 0.3, 0, False),
        (["containers-stable"], 30, 0, False),
        (["containers-stable", "scheduler-latency"], 30, 0, False),
        (["failed-creations"], 30, 0, False),
        (["no-leftover"], 30, 0, False),
        (["scheduler-latency"], 0.3, 0, False),
        (["scheduler-latency"], 30, 0, True),
        (["containers-stable"], 30, 50, True),
    ],
)
def test_hardware_is_blamed_only_for_what_slow_commits_cause(small, slow, missed, commit_ms, late_heartbeats, blamed):
    for name in missed:
        miss(small, name)
    small["measurements"]["hollow"]["missed_deadlines"] = late_heartbeats
    found = report(small, metrics=commits(commit_ms), **slow)
    assert ("Put the managers" in render(summary(found))) == blamed


@pytest.mark.parametrize("also", [[], ["scheduler-latency"]])
@pytest.mark.parametrize(("started", "function"), [(20, "worker.start"), (150, "api.slow")])
def test_a_manager_s_cpu_does_not_lead_if_the_workers_start_slowly(small, also, started, function):
    for name in ("containers-running", *also):
        miss(small, name)
    waited = {"expected": 150, "running": 20, "settled": False, "duration": 300.0, "nodes_ready": 2}
    small["measurements"]["await"] |= waited | {"scheduling_latency": {"max": 12.0}}
    small["measurements"]["containers"] = {"hosts": ["worker-1"], "started": started}
    starting = site("worker.start", ["containers"], kind="worker", state="blocked", process="worker-1", share=30.0)
    (problem,) = report(small, [site(kind="cpu", families=["containers"]), starting]).problems
    assert function in problem.evidence[0]
    assert problem.command.endswith(function)


def test_the_heap_at_the_peak_leads_over_a_small_one(small):
    miss(small, "manager-memory")
    peak = site("api.List", ["memory"], kind="heap", total=570.0, share=40.0)
    (problem,) = report(small, [peak, site("fsm.Persist", ["memory"], kind="heap", total=20.0, share=60.0)]).problems
    assert "api.List" in problem.evidence[0]
