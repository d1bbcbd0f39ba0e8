# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import gzip
import json
import os
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.action import compare, render
from ansible_collections.warren.load.plugins.plugin_utils.report import reports, screen
from ansible_collections.warren.load.plugins.plugin_utils.results import run_folders, stored_files
from ansible_collections.warren.load.plugins.plugin_utils.results.plain_data import encode
from ansible_collections.warren.load.plugins.plugin_utils.results.run_folders import point_latest
from ansible_collections.warren.load.plugins.plugin_utils.run.end import unfinished
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.settings import other_account
from ansible_collections.warren.load.tests.support import stored_runs

from .conftest import make_action

RUN = {"scale": "small", "services": 50, "replicas": 3}
OPTIONS = {
    "measurements": {"create": {"services": 50, "created": 50, "failed": 0}},
    "audit": {},
    "judgement": {},
    "environment": {"program": {"name": "warren", "sha256": "ab" * 32, "version": "v1.6.0", "simulator": False}},
    "marks": [],
    "phases": [{"name": "create", "status": "ok", "duration": 1.0, "error": ""}],
    "plan": {},
    "findings": [],
}


@pytest.fixture
def home(tmp_path):
    for run_id in ("20261123-120102-4f1a", "20261124-120102-77c0"):
        folder = tmp_path / run_id
        folder.mkdir()
        (folder / "results.json").write_bytes(encode(assemble({**OPTIONS, "run": {**RUN, "id": run_id}})))
    point_latest(folder)
    return tmp_path


def run(module, home, *, check=False, **args):
    task = Mock(args={"results_dir": str(home), **args}, check_mode=check, async_val=0, no_log=False)
    return module.ActionModule(task, Mock(), Mock(), Mock(), Mock(), Mock()).run(task_vars={})


def test_reports_are_made_again(shown, home):
    result = run(render, home)
    folder = home / "20261124-120102-77c0"
    assert result["results_path"] == str(folder)
    assert sorted(os.listdir(folder)) == ["junit.xml", "report.html", "report.md", "report.txt", "results.json"]
    assert shown[0][0].endswith(f"Report: {folder}/report.html")
    assert (result["verdict"], result["green"]) == ("not judged", False)
    before = {name: (folder / name).read_bytes() for name in result["files"]}
    run(render, home, run=str(folder / "results.json"))
    assert {name: (folder / name).read_bytes() for name in result["files"]} == before


def test_without_junit_xml_all_but_its_report_is_made(shown, home, monkeypatch):
    monkeypatch.setattr(reports, "MISSING", "No junit.xml is written.")
    monkeypatch.setattr(render, "MISSING", "No junit.xml is written.")
    result = run(render, home)
    assert result["warnings"] == ["No junit.xml is written."]
    assert sorted(os.listdir(home / "20261124-120102-77c0")) == [
        "report.html",
        "report.md",
        "report.txt",
        "results.json",
    ]


def test_what_only_the_playbook_of_the_run_knew_is_kept(shown, home):
    path = home / "20261124-120102-77c0" / "junit.xml"
    path.write_text(
        '<testsuites><testsuite name="x"><testcase classname="warren.load.hosts" name="[dead] is reachable" time="3">'
        '<error type="unreachable" message="refused">why</error></testcase>'
        '<testcase classname="warren.load.objectives" name="old: gone" time="0"/></testsuite></testsuites>'
    )
    before = path.read_bytes()
    assert run(render, home)["files"] == ["report.txt", "report.md", "report.html"]
    assert path.read_bytes() == before
    path.unlink()
    assert "junit.xml" in run(render, home)["files"]


def test_check_mode_prints_and_writes_nothing(shown, home):
    before = sorted(str(path) for path in home.rglob("*"))
    run(render, home, check=True)
    run(compare, home, check=True)
    assert len(shown) == 2
    assert sorted(str(path) for path in home.rglob("*")) == before


def test_the_latest_is_compared_with_the_one_before(shown, home):
    result = run(compare, home)
    assert (result["comparable"], result["differences"]) == (True, [])
    path = home / "20261124-120102-77c0/compare-20261123-120102-4f1a.md"
    assert result["path"] == str(path)
    assert "Warren Load Test Comparison" in shown[0][0]
    assert path.read_text().startswith("### Warren load test: 20261123")
    json.dumps(result)


def test_one_run_a_side_never_passes_a_threshold(shown, tmp_path):
    runs = [stored_runs.run(1, 2.0), stored_runs.run(2, 20.0)]
    stored_runs.store(tmp_path, *runs)
    sides = {"base": runs[0]["run"]["id"], "new": runs[1]["run"]["id"]}
    result = run(compare, tmp_path, **sides, threshold=5)
    assert (result["verdict"], result["green"]) == ("not enough runs", False)
    assert "at least 2 runs" in result["summary"]
    for nothing in ({}, {"threshold": ""}):
        assert "green" not in run(compare, tmp_path, **sides, **nothing)


@pytest.mark.parametrize(
    ("action", "args", "said"),
    [
        (compare, {"threshold": "much"}, "threshold has 'much'"),
        (render, {"run": "nope"}, "no results of the run 'nope'"),
        (compare, {"base": "nope"}, "no results of the run 'nope'"),
        (compare, {"base": "latest"}, "base and new are the same run, 20261124-120102-77c0"),
    ],
)
def test_runs_that_are_not_there_are_one_sentence(shown, home, action, args, said):
    result = run(action, home, **args)
    assert result["failed"]
    assert said in result["msg"]
    assert shown == []


@pytest.mark.parametrize("action", [render, compare])
def test_a_damaged_document_is_one_sentence(shown, home, action):
    path = home / "20261124-120102-77c0" / "results.json"
    document = json.loads(path.read_text())
    document["judgement"]["objectives"] = [{"id": "x"}]
    path.write_text(json.dumps(document))
    result = run(action, home)
    assert result["failed"]
    assert "results.json is damaged (" in result["msg"]
    assert shown == []


def test_a_run_cannot_be_on_both_sides_of_a_comparison_of_sets(shown, home):
    result = run(compare, home, base="latest", new="20261124-120102-77c0", threshold=5)
    assert result == {
        "failed": True,
        "msg": "Run 20261124-120102-77c0 is in both `base` and `new`: name it on one side only.",
    }


@pytest.mark.parametrize(("transport", "advises_sudo"), [("local", True), ("ssh", False)])
def test_a_killed_run_whose_journal_only_root_can_read_is_reported_with_advice(
    shown, tmp_path, monkeypatch, transport, advises_sudo
):
    folder, private = tmp_path / "20261125-120102-0b1e", tmp_path / "private"
    for path in (folder, private):
        path.mkdir()
    begun = {"run": {**RUN, "id": folder.name}, "work_dir": str(private / "work")}
    (folder / unfinished.BEGUN).write_text(json.dumps(begun))
    monkeypatch.setattr(other_account, "_is_private_to_root", lambda path: path == str(private))
    action, warnings = make_action(render, {"results_dir": str(tmp_path)}, transport=transport), []
    action._display = Mock(warning=warnings.append)
    assert action.run(task_vars={})["verdict"] == "error"
    advice = ["The run's journal belongs to root, so use sudo for a full report"] if advises_sudo else []
    assert [warning.partition(":")[0] for warning in warnings] == advice


@pytest.mark.parametrize("killed", [False, True])
@pytest.mark.parametrize(
    ("name", "piece", "limit"),
    [
        ("latency-samples.csv.gz", b"1", "a line of more than 1 MB"),
        ("latency-samples.csv", b'"' + b"a\n" * 2**20, "a line of more than 1 MB"),
        ("resources-a.csv.gz", b"\n", "more than 2000000 lines"),
        ("metrics-a.csv.gz", b"1" * 99_999 + b"\n", "more than 2 MB"),
        ("journal.jsonl", b"1", "more than 1 MB"),
        ("journal.jsonl", b"[" * 99 + b"\n", "deeper than 60 levels"),
    ],
    ids=["line", "cell", "lines", "size", "event", "nesting"],
)
def test_a_file_past_a_limit_gets_one_sentence(shown, home, monkeypatch, name, piece, limit, killed):
    monkeypatch.setattr(stored_files, "MAX_BYTES", 2**21 + 2**19)
    monkeypatch.setattr(stored_files, "MAX_LINES", 2_000_000)
    monkeypatch.setattr(stored_files, "MAX_EVENT_BYTES", 2**20)
    folder = home / "20261124-120102-77c0"
    if killed:
        (folder / unfinished.BEGUN).write_text(json.dumps({"run": {**RUN, "id": folder.name}, "work_dir": ""}))
    content = piece if b"[" in piece else piece * (3 * 2**20 // len(piece))
    (folder / "samples").mkdir()
    (folder / "samples" / name).write_bytes(gzip.compress(content, 1) if name.endswith(".gz") else content[: 2**21])
    result = make_action(render, {"results_dir": str(home), "run": folder.name}).run(task_vars={})
    ((warning,),) = (call.args for call in screen.Display().warning.call_args_list)
    assert f"{folder}/samples/{name}" in warning
    assert limit in warning
    assert "report.html" in result["files"]
    assert limit in (folder / "report.html").read_text()


@pytest.mark.parametrize("by_id", [False, True])
def test_renamed_runs_are_not_read_again_for_each_run_that_is_named(shown, tmp_path, monkeypatch, by_id):
    ids = {f"night-{day}": f"202611{day}-120102-4f1a" for day in range(10, 30)}
    for name, run_id in ids.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "results.json").write_bytes(encode(assemble({**OPTIONS, "run": {**RUN, "id": run_id}})))
    monkeypatch.setattr(run_folders, "read_json", read := Mock(wraps=run_folders.read_json))
    names = list(ids.values() if by_id else ids)
    assert "verdict" in run(compare, tmp_path, check=True, base=",".join(names[:3]), new=",".join(names[-3:]))
    assert read.call_count <= by_id * len(ids) + 2 * 6 + 1
