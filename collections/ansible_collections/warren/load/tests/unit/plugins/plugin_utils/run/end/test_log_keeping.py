# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which logs a run keeps, and how its reports lead to them."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.inspection import diagnostics
from ansible_collections.warren.load.plugins.module_utils.node.processes.targets import Target
from ansible_collections.warren.load.plugins.plugin_utils.report import banner, reports
from ansible_collections.warren.load.plugins.plugin_utils.results import node_logs
from ansible_collections.warren.load.plugins.plugin_utils.run.end import log_keeping
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.panics import CRASH
from ansible_collections.warren.load.tests.support.runs import Tasks

SCENARIO = "steps: [{phase: create}]"
RECORDS = [{"node": "worker-8", "status": "ready", "actual": "pending", "count": 1}]
COUNT = {"at": 1.0, "kind": "count", "wanted": 1, "records": RECORDS, "ready": 20, "nodes": 20}
WASTE = {"process": "worker-17", "what": "log"} | dict.fromkeys(
    ("used", "allowed", "calls", "listed", "commits", "records"), 1
)
UNSTARTABLE = {"id": "c", "fails_at": "", "node": "worker-17", "state": "", "outcome": "overdue", "listed_for": 1}


def choose(run):
    return log_keeping.choose(run.settings, run.state, run.inventory_samplers)


def process(name, kind="worker"):
    return {"name": name, "kind": kind, "pid_file": f"/{name}/pid.json", "log_file": f"/{name}/log"}


@pytest.fixture
def concluded(run, tmp_path):
    """Return a run with written results, whose manager and workers have a host each."""

    def make(workers=2, green=False, **cluster):
        nodes = [process("manager-1", "manager"), *(process(f"worker-{n + 1}") for n in range(workers))]
        samplers = [{"host": node["name"], "dir": "/sampler", "processes": [node]} for node in nodes]
        made = run(SCENARIO, {"cluster": {"samplers": samplers, **cluster}})
        made.state.report = {"green": green, "results_path": str(tmp_path)}
        return made

    return make


def test_a_red_run_keeps_all_logs_of_a_small_cluster(concluded):
    assert choose(concluded()) == ["manager-1", "worker-1", "worker-2"]


@pytest.mark.parametrize("case", [{"green": True}, {"ours": False}])
def test_a_green_run_and_a_cluster_of_the_user_keep_none(concluded, case):
    assert choose(concluded(**case)) == []


@pytest.mark.parametrize(
    ("document", "kept"),
    [
        ({}, []),
        ({"measurements": {"workers": {"lost_names": ["worker-17"]}}}, [17]),
        (
            {"measurements": {"retired": {"nodes": {"worker-9": 2}}, "start_crashes": [CRASH | {"node": "worker-3"}]}},
            [3, 9],
        ),
        (
            {"histories": {"any": {"subject": "web", "kind": "service", "entries": [COUNT], "omitted": 0, "said": []}}},
            [8],
        ),
        ({"measurements": {"resources": {"crashed_nodes": [f"worker-{n}" for n in range(1, 20)]}}}, [1, 2, 3, 4, 5]),
    ],
)
def test_of_many_workers_only_those_that_a_problem_names(concluded, monkeypatch, document, kept):
    monkeypatch.setattr(log_keeping, "load", lambda _path, masked: document_with(document))
    assert choose(concluded(20)) == ["manager-1", *(f"worker-{number}" for number in kept)]


@pytest.mark.parametrize(
    "worst",
    [
        {"rss_peak": 900},
        {"growth": {"rate": 40}},
        {"cpu_share": 99},
        {"open_files_growth": 50},
        {"log": {"error": 1}},
        {"log": {"warning": 1}},
    ],
)
def test_of_many_workers_the_worst_keeps_its_log(concluded, monkeypatch, worst):
    usual = {"rss_peak": 30, "growth": {"rate": 0.1}, "cpu_share": 2, "log": {"error": 0}}
    rows = [{"name": f"worker-{number}", **usual} for number in range(1, 21)]
    rows[16] |= worst
    document = document_with({"measurements": {"resources": {"workers": rows}}})
    monkeypatch.setattr(log_keeping, "load", lambda _path, masked: document)
    assert choose(concluded(20))[:2] == ["manager-1", "worker-17"]


@pytest.mark.parametrize(
    "measurements",
    [
        {"leaks": {"held": [{"process": "worker-2", "grew": False}, {"process": "worker-17", "grew": True}]}},
        {"containers": {"deaths": [{"host": "worker-17", "count": 1}]}},
        {"containers": {"silent": [{"host": "worker-17"}]}},
        {"cost": {"waste": [WASTE]}},
        {"unstartable": {"containers": [UNSTARTABLE]}},
    ],
)
def test_of_many_workers_one_that_a_finding_names_keeps_its_log(concluded, monkeypatch, measurements):
    rows = [{"name": f"worker-{number}", "host": f"worker-{number}"} for number in range(1, 21)]
    document = document_with({"measurements": {"resources": {"workers": rows}, **measurements}})
    monkeypatch.setattr(log_keeping, "load", lambda _path, masked: document)
    assert choose(concluded(20)) == ["manager-1", "worker-17"]


def test_a_worker_that_did_not_join_keeps_its_log_unless_it_is_unreachable(concluded):
    red = concluded(20)
    for name, unreachable in (("worker-11", False), ("worker-12", True)):
        red.state.missing_workers[name] = {"reason": "", "unreachable": unreachable, "after_fault": False}
    assert choose(red) == ["manager-1", "worker-11"]


def test_a_lost_host_is_not_tried_again(concluded):
    red = concluded()
    red.state.collected["worker-1"] = {"samplers": [{"unreachable": True}], "removals": [], "profilers": []}
    assert choose(red) == ["manager-1", "worker-2"]
    assert log_keeping.notes(red.state) == ["The logs on worker-1 were not kept: the host cannot be reached."]


def test_only_the_logs_of_this_cluster_are_kept(concluded, tmp_path):
    tasks, nodes = Tasks(concluded()), tmp_path / "nodes"
    ages = {"new/log": 0, "new/log.1": 900, "idle/log": 900, "idle/pid.json": 900, "stale/log": 900}
    for name, age in (ages | {"restarted/log": 0, "restarted/log.1": 30}).items():
        (nodes / name).parent.mkdir(parents=True, exist_ok=True)
        (nodes / name).write_text(name)
        os.utime(nodes / name, (0, (nodes / name).stat().st_mtime - age))

    def evidence(arguments):
        specs = [Target(n.name, log_file=f"{n}/log", pid_file=f"{n}/pid.json") for n in nodes.iterdir()]
        diagnostics.pack_recent_logs(specs, 60, arguments["fetch_to"])
        return {"fetched": arguments["fetch_to"]}

    tasks.host.answers["evidence"] = evidence
    tasks("keep_logs", choose(tasks.run())[0])
    assert {path.name: path.read_text() for path in (tmp_path / "logs").iterdir()} == {
        "new.log": "new/log",
        "idle.log": "idle/log",
        "restarted.log": "restarted/log",
        "restarted.log.1": "restarted/log.1",
    }


def test_a_failed_fetch_is_a_note_in_the_only_summary(run):
    tasks = Tasks(run(SCENARIO))
    tasks.run().fail("bring-up", "No manager starts.")
    tasks.host.answers["evidence"] = {"failed": True, "msg": "No space left on device."}
    assert tasks("conclude") == {"hosts": ["localhost"]}
    assert tasks("keep_logs", "localhost") == tasks("report_logs") == {}
    tasks("finish")
    (results,) = tasks.host.summaries
    assert results["findings"][-1]["sentence"] == "The logs on localhost were not kept: No space left on device."
    assert list(tasks.run().failures) == ["bring-up"]


@pytest.mark.parametrize("is_kept", [True, False])
def test_the_reports_lead_to_the_log_of_a_crash(run, is_kept):
    tasks = Tasks(run(SCENARIO))
    tasks.run().state.start_crashes["manager-1"] = CRASH | {"node": "manager-1", "log": "/state/manager-1/log"}
    tasks.run().fail("bring-up", "manager-1 crashed at start-up.")
    tasks("conclude")
    files = [f"{node_logs.FOLDER}/manager-1.log"] if is_kept else []
    tasks.host.call("report", tasks.host.called("report")[0] | {"files": files})
    document, folder = tasks.host.results, Path("/results/run")
    summary = banner.render(reports.printed_lines(document, folder, [reports.PAGE]))
    texts = {name: content.decode() for name, content in reports.files(document, folder).items()}
    place = "logs/manager-1.log in the results" if is_kept else "/state/manager-1/log on localhost"
    assert f"Its log is {place}." in summary
    assert ("\nLogs: /results/run/logs\nReport: " in summary) is is_kept
    assert ("Logs: /results/run/logs\n" in texts["report.txt"]) is is_kept
    assert ("[manager-1.log](logs/manager-1.log)" in texts["report.md"]) is is_kept
    assert ('<a href="logs/manager-1.log">manager-1.log</a>' in texts["report.html"]) is is_kept
