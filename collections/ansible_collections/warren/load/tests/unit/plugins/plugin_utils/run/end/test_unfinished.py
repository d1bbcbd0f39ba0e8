# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import COLUMNS
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records.events import CREATING_PHASES
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.markdown import report_markdown
from ansible_collections.warren.load.plugins.plugin_utils.report.reports import screen_lines
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.run.end import unfinished
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble

RUN_ID = "20261123-120102-4f1a"
STARTED = 1795435262.0
CREATED = {"services": 50, "replicas": 3, "created": 50, "found": 0, "failed": 0, "duration": 4.0}


def left(home, events, scenario="load", run_id=RUN_ID, **files):
    """The folder of a killed run, with its journal and other files of the generator."""
    folder = home / run_id
    run = {"id": run_id, "scenario": scenario, "scale": "small", "services": 50, "replicas": 3, "started": STARTED}
    unfinished.begin(folder, {"run": run, "marks": ["simulator"], "plan": {}, "work_dir": "/work"})
    begun = json.loads((folder / "begun.json").read_text())
    begun["owner"]["start"] = "another process of that number"
    (folder / "begun.json").write_text(json.dumps(begun))
    (folder / "samples").mkdir()
    lines = "".join(json.dumps({"t": STARTED + at, **event}) + "\n" for at, event in enumerate(events))
    (folder / "samples/journal.jsonl").write_text(lines)
    for name, text in files.items():
        (folder / "samples" / name.replace("__", "-").replace("_", ".")).write_text(text)
    return folder


def begins(phase, **options):
    load = {"image": "i", "replicas": 1} if phase in CREATING_PHASES else {}
    return {"phase": phase, "event": ev.Begins.TAG, "options": load | options}


def ended(phase, stopped=None, **measurements):
    result = {"measurements": measurements, "stopped": stopped, "audit": {}, "problems": [], "retries": {}}
    return {"phase": phase, "event": ev.Ended.TAG, "result": result}


def reported(folder):
    """The results document, after every report could be made of it."""
    document = assemble({**unfinished.options(folder), "files": []})
    text = "\n".join("".join(part for part, _style in line) for line in screen_lines(document, folder))
    assert "INCOMPLETE: the run was killed in phase" in text
    assert "**Incomplete**" in report_markdown(content(document))
    assert (document["judgement"]["verdict"], document["judgement"]["green"]) == ("error", False)
    return document


def test_what_was_measured_until_the_kill_is_reported(tmp_path):
    row = "1795435300.000000,{0:.6f},{0:.6f},{1:.6f},{2},ListServices\n"
    samples = ",".join((*COLUMNS, "method")) + "\n"
    samples += "".join(row.format(at / 10, at / 10 + 0.002, "") for at in range(100))
    samples += row.format(10.0, 10.9, '"refused, twice"') + "1795435300.000000,10.1"  # cut off
    events = [begins("create"), ended("create", **CREATED), begins("latency", rate=10.0, concurrency=0)]
    status = json.dumps({"phase": "latency", "text": "101 of 1000 calls", "updated": STARTED + 60})
    folder = left(tmp_path, events, latency__samples_csv=samples, status_json=status)
    document = reported(folder)
    latency = document["measurements"]["latency"]
    assert (latency["calls"], latency["ok"], latency["errors"]) == (101, 100, {"refused, twice": 1})
    assert latency["response_time"]["p50"]["value"] == pytest.approx(2.0)
    assert latency["slowest"][0] == {
        "due": 1795435310.0,
        "waited": 900.0,
        "method": "ListServices",
        "error": "refused, twice",
    }
    assert "2026-11-23T12:01:50.000+00:00" in report_markdown(content(document)).replace("\u200b", "")
    assert document["measurements"]["create"]["created"] == 50
    assert document["run"]["incomplete"].endswith("in phase latency; last progress: 101 of 1000 calls")
    assert document["run"]["duration"] == 60.0
    assert sorted(os.listdir(folder / "samples")) == ["journal.jsonl", "latency-samples.csv"]


def test_creates_are_counted_from_the_journal(tmp_path):
    about = {"phase": "create", "service": "a", "replicas": 3, "id": ""}
    creates = [about | {"event": kind} for kind in ("create", "created", "create", "failed", "create")]
    document = reported(left(tmp_path, [begins("create", services=50, replicas=3), *creates]))
    found = document["measurements"]["create"]
    assert (found["services"], found["created"], found["failed"], found["ambiguous"]) == (50, 1, 1, 0)
    assert found["first_sent"] == STARTED + 1


def test_what_an_engine_returned_to_nobody_is_reported(tmp_path):
    last = ended("latency", "ansible-playbook has ended", calls=100, ok=60, error_count=0, methods=[])
    document = reported(left(tmp_path, [begins("create"), ended("create", **CREATED), begins("latency"), last]))
    assert document["measurements"]["latency"]["ok"] == 60
    assert "in phase latency" in document["run"]["incomplete"]


def test_a_phase_that_was_done_again_is_no_second_round(tmp_path):
    """The run was killed in it, went on, and was killed again."""
    first = ended("latency", "ansible-playbook has ended", duration=7.0, error_count=5)
    again = [begins("latency"), ended("latency", duration=60.0, error_count=0), begins("cleanup")]
    events = [begins("create"), ended("create", **CREATED), begins("latency"), first, *again]
    assert reported(left(tmp_path, events))["measurements"]["latency"]["duration"] == 60.0


@pytest.mark.parametrize(
    ("done", "files", "phase"),
    [
        ([], {}, "create"),
        (["create"], {}, "faults"),
        (["create"], {"fault__over": '{"lost": [], "silent": true}'}, "recovery"),
        (["create", "audit_writes"], {}, "judge"),
        (["create", "audit_writes", "cleanup"], {}, "judge"),
    ],
)
def test_the_phase_in_which_a_run_with_a_fault_was_killed(tmp_path, done, files, phase):
    """Probes, fault and recovery go on beside the load, and are in no journal of the run's own."""
    events = [event for name in done for event in (begins(name), ended(name, **(CREATED if name == "create" else {})))]
    folder = left(tmp_path, events, "leader-loss", **files)
    assert reported(folder)["run"]["incomplete"] == f"the run was killed in phase {phase}"
    assert os.listdir(folder / "samples") == ["journal.jsonl"]


def test_a_run_that_was_killed_before_its_first_phase(tmp_path):
    assert list(reported(left(tmp_path, []))["measurements"]) == ["defects"]


def test_the_latest_is_a_killed_one_where_none_came_after_it(tmp_path):
    folder = left(tmp_path, [])
    assert unfinished.find(tmp_path, "latest") == unfinished.find(tmp_path, RUN_ID) == folder
    later = tmp_path / "20261124-120102-77c0"
    later.mkdir()
    (later / "results.json").write_text("{}")
    assert unfinished.find(tmp_path, "latest") is None
    unfinished.end(folder)
    assert unfinished.find(tmp_path, RUN_ID) is None


def test_a_run_that_goes_on_is_not_reported(tmp_path):
    unfinished.begin(tmp_path / RUN_ID, {"run": {"id": RUN_ID}, "work_dir": "/work"})
    assert unfinished.find(tmp_path, "latest") is None
    with pytest.raises(ResultsError, match="is still running"):
        unfinished.find(tmp_path, RUN_ID)


@pytest.mark.parametrize("text", ["{", "[]", "{}", '{"run": 1, "work_dir": ""}'])
def test_a_damaged_record_of_the_start_is_named(tmp_path, text):
    (tmp_path / "begun.json").write_text(text)
    with pytest.raises(ResultsError, match=r"begun\.json"):
        unfinished.read_begun(tmp_path)


def test_a_run_without_a_recorded_owner_is_not_running(tmp_path):
    (tmp_path / "begun.json").write_text('{"run": {"id": "a"}, "work_dir": ""}')
    assert not unfinished._is_running(tmp_path)
