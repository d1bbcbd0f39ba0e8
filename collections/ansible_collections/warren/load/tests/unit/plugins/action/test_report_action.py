# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import gzip
import json
import os
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.action import report
from ansible_collections.warren.load.plugins.plugin_utils.report import pending_junit, reports, screen
from ansible_collections.warren.load.plugins.plugin_utils.results import run_folders
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError

from .conftest import Host, make_action

PASSED = {
    "verdict": "pass",
    "label": "A",
    "sentence": "A holds.",
    "source": "",
    "statistic": "count",
    "direction": "equal",
    "inclusive": False,
    "value": 0,
    "unit": "calls",
    "low": None,
    "high": None,
    "n": None,
    "limit": 0,
    "limits": {"target": 0},
    "level": "target",
    "shown": "0",
    "by": "point",
    "marks": [],
    "note": "",
    "advice": [],
}
RUN = {"id": "20261123-120102-4f1a", "scale": "small", "services": 50, "replicas": 3}


@pytest.fixture(autouse=True)
def no_callback(monkeypatch):
    monkeypatch.setattr(report, "callback_writes", lambda: False)


def run(module, args, *, check=False, host=None, variables=None):
    task = Mock(args=args, check_mode=check, async_val=0, no_log=False)
    made = module.ActionModule(task, host or Host(), Mock(), Mock(), Mock(), Mock())
    made._low_level_execute_command = made._connection.execute
    made._templar.template = lambda value: value
    return made.run(task_vars=variables or {})


def args(tmp_path, **changes):
    return {"run": RUN, "results_dir": str(tmp_path / "results"), **changes}


def test_report_writes_fetches_and_prints(shown, tmp_path):
    work = tmp_path / "work"
    work.mkdir()
    for name in ("journal.jsonl", "status.json", "lease"):
        (work / name).write_text("x")
    (work / "latency-samples.csv.gz").write_bytes(gzip.compress(b"x"))
    # What another phase has fetched by then.
    (tmp_path / "results" / RUN["id"] / "samples").mkdir(parents=True)
    (tmp_path / "results" / RUN["id"] / "samples/resources-gen.csv.gz").write_bytes(gzip.compress(b"x"))
    result = run(report, args(tmp_path, work_dir=str(work), marks=["simulator"]))
    folder = Path(result["results_path"])
    assert result["files"] == [
        "results.json",
        "report.txt",
        "report.md",
        "junit.xml",
        "report.html",
        "samples/journal.jsonl",
        "samples/latency-samples.csv.gz",
        "samples/resources-gen.csv.gz",
    ]
    assert all((folder / name).is_file() for name in result["files"])
    assert (tmp_path / "results/latest").resolve() == folder
    document = json.loads((folder / "results.json").read_text())
    assert document["files"] == result["files"][5:]
    assert document["environment"]["controller"]["cpus"]
    assert shown[0][0].endswith(f"Report: {folder}/report.html")
    assert (result["verdict"], result["green"]) == ("not judged", False)


def test_samples_of_a_phase_that_was_done_again_replace_the_first_ones(shown, tmp_path):
    """A run was killed and reported, and went on: what the generator has no more is not part of it."""
    work = tmp_path / "work"
    work.mkdir()
    (work / "latency-samples.csv").write_text("of the phase that was killed")
    samples = Path(run(report, args(tmp_path, work_dir=str(work)))["results_path"]) / "samples"
    (samples / "resources-gen.csv.gz").write_bytes(gzip.compress(b"x"))
    (work / "latency-samples.csv").unlink()
    (work / "latency-samples.csv.gz").write_bytes(gzip.compress(b"x"))
    run(report, args(tmp_path, work_dir=str(work)))
    assert sorted(os.listdir(samples)) == ["latency-samples.csv.gz", "resources-gen.csv.gz"]


def test_junit_xml_has_one_writer(shown, tmp_path, monkeypatch):
    monkeypatch.setattr(report, "callback_writes", lambda: True)
    result = run(report, args(tmp_path))
    assert result["files"] == ["results.json", "report.txt", "report.md", "report.html"]
    assert not (Path(result["results_path"]) / "junit.xml").exists()


def test_check_mode_prints_and_writes_nothing(shown, tmp_path):
    result = run(report, args(tmp_path), check=True)
    assert shown
    assert not result["changed"]
    assert "failed" not in result
    assert os.listdir(tmp_path) == []


def test_a_host_cannot_have_files_written_elsewhere(shown, tmp_path, monkeypatch):
    """It is asked for the names of its files, and may answer anything."""
    (tmp_path / "work").mkdir()
    for name in ("work/journal.jsonl", "planted-samples.csv"):
        (tmp_path / name).write_text("")
    (tmp_path / "ls").write_text("#!/bin/sh\necho journal.jsonl; echo ../planted-samples.csv\n")
    (tmp_path / "ls").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    folder = Path(run(report, args(tmp_path, work_dir=str(tmp_path / "work")))["results_path"])
    assert os.listdir(folder / "samples") == ["journal.jsonl"]
    assert not (folder / "planted-samples.csv").exists()


@pytest.mark.parametrize("how", ["missing", "broken"])
def test_samples_that_cannot_be_fetched_are_a_finding(shown, tmp_path, how):
    host = Host()
    work = tmp_path / "work"
    if how == "broken":
        host.broken = True
        work.mkdir()
        (work / "journal.jsonl").write_text("")
    result = run(report, args(tmp_path, work_dir=str(work)), host=host)
    assert "failed" not in result
    assert any("fetched" in finding for finding in result["findings"])


def test_a_damaged_sample_file_is_a_finding(shown, tmp_path):
    work = tmp_path / "work"
    work.mkdir()
    (work / "create-samples.csv.gz").write_bytes(gzip.compress(b"x" * 1000)[:20])
    (work / "journal.jsonl").write_text("")
    result = run(report, args(tmp_path, work_dir=str(work)))
    assert "create-samples.csv.gz is damaged" in result["findings"][-1]
    assert os.listdir(Path(result["results_path"]) / "samples") == ["journal.jsonl"]


def test_no_file_of_the_results_holds_a_secret(shown, tmp_path):
    """Secrets in variables, errors, log lines, samples and names, and each file read to its end."""
    token, password = "0f" * 32, "correct horse"
    variables = {"ansible_password": password, "my_tokens": ["battery staple"], "warren_load_ca_file": "/ca.crt"}
    said = f"rc 1: warren worker start --token {token}: {password} refused, battery staple too, /ca.crt is fine"
    work = tmp_path / "work"
    work.mkdir()
    (work / "journal.jsonl").write_text(json.dumps({"t": 1, "error": said}) + "\n")
    (work / "create-samples.csv.gz").write_bytes(gzip.compress(f"service,error\nwl-1,{said}\n".encode()))
    log = {"error": 1, "warning": 0, "first_error": said, "first_warning": "-----BEGIN PRIVATE KEY-----\nMIIabc"}
    given = args(
        tmp_path,
        run={**RUN, "image": f"https://me:{password}@registry/pause", "join_token": token},
        work_dir=str(work),
        measurements={
            "create": {"services": 5, "failed": 5, "causes": {said: 5}},
            "resources": {"managers": [{"name": "manager-1", "log": log}], "unavailable": [said]},
        },
        judgement={"msg": said},
        environment={"hosts": [{"name": "manager-1", "os": said}], "api_key": "sesame"},
        phases=[{"name": "create", "status": "failed", "error": said}],
        findings=[said],
        plan={"notes": [said]},
    )
    result = run(report, given, variables=variables)
    folder = Path(result["results_path"])
    written = [path for path in folder.rglob("*") if path.is_file()]
    assert {path.name for path in written} >= {"results.json", "report.txt", "report.md", "junit.xml", "journal.jsonl"}
    texts = {str(path): path.read_bytes() for path in written}
    texts |= {name: gzip.decompress(text) for name, text in texts.items() if name.endswith(".gz")}
    texts["the screen"] = shown[0][0].encode()
    texts["the result"] = json.dumps(result).encode()
    for name, text in texts.items():
        for secret in (token, password, "correct", "battery", "MIIabc", "sesame"):
            assert secret.encode() not in text, f"{secret} is in {name}"
        assert b"/ca.crt is fine" in text or name.endswith((".gz", "report.html", "report.md", "report.txt", "screen"))


def test_a_results_folder_that_cannot_be_made_is_one_sentence(shown, tmp_path):
    (tmp_path / "results").write_text("a file")
    result = run(report, args(tmp_path))
    assert result["failed"]
    assert "set warren_load_results_dir" in result["msg"]


def test_a_full_disk_does_not_cost_the_banner(shown, tmp_path, monkeypatch):
    def full(path, content):
        raise ResultsError(f"{path} cannot be written (No space left on device): free space.")

    monkeypatch.setattr(report, "write", full)
    result = run(report, args(tmp_path))
    assert result["failed"]
    assert "No space left" in result["msg"]
    assert "Warren Load Test Results" in shown[0][0]


def test_a_run_whose_results_are_not_all_there_did_not_pass(shown, tmp_path, monkeypatch):
    """The banner comes last, so that it never says more than what is on disk."""
    passed = {"judgements": [{**PASSED, "id": "a"}]}
    assert run(report, args(tmp_path, judgement=passed))["green"]
    assert "Verdict: ✓ PASS" in shown[-1][0]
    write = run_folders.write

    def full(path, content):
        if path.name == "report.md":
            raise ResultsError(f"{path} cannot be written (No space left on device): free space.")
        write(path, content)

    monkeypatch.setattr(report, "write", full)
    result = run(report, args(tmp_path, judgement=passed))
    assert (result["failed"], result["green"], result["verdict"]) == (True, False, "error")
    assert "Verdict: ✗ ERROR" in shown[-1][0]
    document = json.loads((Path(result["results_path"]) / "results.json").read_text())
    assert document["judgement"]["verdict"] == "error"


def test_what_cannot_be_rendered_does_not_cost_the_results(shown, tmp_path, monkeypatch):
    def broken(document):
        return document["missing"]

    monkeypatch.setattr(reports, "content", broken)
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    result = run(report, args(tmp_path))
    assert result["failed"]
    assert result["msg"].startswith("warren.load has a bug")
    assert "(KeyError: 'missing')" in result["msg"]
    assert (Path(result["results_path"]) / "results.json").is_file()


def test_verbose_prints_the_text_report(shown, tmp_path, monkeypatch):
    monkeypatch.setattr(reports, "verbose", lambda: True)
    folder = Path(run(report, args(tmp_path))["results_path"])
    assert shown[0][0] + "\n" == (folder / "report.txt").read_text()


def test_a_page_that_cannot_be_drawn_costs_nothing_else(shown, tmp_path, monkeypatch):
    def broken(*_arguments):
        raise RuntimeError("<b>")

    warnings = []
    monkeypatch.setattr(reports, "warn", warnings.append)
    monkeypatch.setattr(reports.page, "render", broken)
    result = run(report, args(tmp_path, judgement={"judgements": [{**PASSED, "id": "a"}]}))
    assert result["green"]
    assert "drawing it failed (RuntimeError: <b>)" in warnings[0]
    page = (Path(result["results_path"]) / "report.html").read_text()
    assert "Verdict: ✓ PASS" in page
    assert "<b>" not in page


def test_a_page_that_cannot_be_written_costs_nothing_else(shown, tmp_path, monkeypatch):
    (tmp_path / "results" / RUN["id"] / "report.html").mkdir(parents=True)
    warnings = []
    monkeypatch.setattr(reports, "warn", warnings.append)
    result = run(report, args(tmp_path, judgement={"judgements": [{**PASSED, "id": "a"}]}))
    assert result["green"]
    assert "report.html cannot be written" in warnings[0]
    assert shown[0][0].endswith("/report.txt")


def test_colours_go_to_the_terminal_only(shown, tmp_path, monkeypatch):
    monkeypatch.setattr(screen, "ANSIBLE_COLOR", True)
    monkeypatch.setattr("ansible.utils.color.ANSIBLE_COLOR", True)
    run(report, args(tmp_path, marks=["simulator"]))
    (coloured, on_screen), (plain, in_log) = shown
    assert "\x1b[" in coloured
    assert on_screen == {"screen_only": True}
    assert "\x1b[" not in plain
    assert in_log == {"log_only": True}


def test_the_results_replace_the_placeholder_junit_xml(shown, tmp_path):
    placeholder = tmp_path / "junit.xml"
    placeholder.write_text("The run ended without a verdict.")
    result = run(report, args(tmp_path), variables={pending_junit.REGISTERED: {"path": str(placeholder)}})
    assert placeholder.read_bytes() == Path(result["results_path"], "junit.xml").read_bytes()


def test_a_placeholder_that_cannot_be_replaced_fails_the_task_and_keeps_the_results(shown, tmp_path):
    (placeholder := tmp_path / "junit.xml").mkdir()
    result = run(report, args(tmp_path), variables={pending_junit.REGISTERED: {"path": str(placeholder)}})
    assert result["failed"]
    assert "junit.xml cannot be written" in result["msg"]
    assert Path(result["results_path"], "results.json").is_file()


def test_a_missing_junit_library_is_a_warning(shown, tmp_path, monkeypatch):
    for module in (report, reports):
        monkeypatch.setattr(module, "MISSING", "No junit.xml is written.")
    result = run(report, args(tmp_path))
    assert result["warnings"] == ["No junit.xml is written."]
    assert result["files"] == ["results.json", "report.txt", "report.md", "report.html"]


def test_a_work_folder_in_the_home_of_the_generator_is_fetched(shown, tmp_path):
    (tmp_path / "home/work").mkdir(parents=True)
    (tmp_path / "home/work/journal.jsonl").write_text("")
    action = make_action(report, args(tmp_path, work_dir="~/work"))
    action._remote_expand_user = lambda path: path.replace("~", f"{tmp_path}/home", 1)
    assert "samples/journal.jsonl" in action.run(task_vars={})["files"]
