# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Results that a release wrote open whole, and new results keep the names and columns that tools rely on."""

from __future__ import annotations

import csv
import gzip
import json
import shutil
import xml.etree.ElementTree as ET

import pytest
import yaml

from ansible_collections.warren.load.plugins.action import compare, history, render
from ansible_collections.warren.load.plugins.module_utils.generator.phases import await_containers, create
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults import probe
from ansible_collections.warren.load.plugins.module_utils.generator.timing import calling
from ansible_collections.warren.load.plugins.module_utils.judge import judging, merging, rows
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd_events
from ansible_collections.warren.load.plugins.module_utils.node.sampler import resource_sampling
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets
from ansible_collections.warren.load.plugins.plugin_utils.compare.history.folder import read_runs
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.report import junit
from ansible_collections.warren.load.plugins.plugin_utils.results.file_masking import mask_file_content
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.plugins.plugin_utils.results.plain_data import encode
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.results_rules import results_problems
from ansible_collections.warren.load.tests.support.stored_runs import RELEASED, RELEASES, UNPACKED, leaves

from .reading import act, assert_shows_whole_run

CASES = yaml.safe_load((RELEASED / "7f81323/junit-cases.yml").read_text())
BUILT_IN = built_in_objectives()
READ_AND_WRITE = {"latency": {"methods": [{"method": "ListNodes"}, {"method": "DeleteSecret", "write": True}]}}
REWORDED = [{**row, "sentence": "Other words."} for row in BUILT_IN]


@pytest.fixture
def stored(tmp_path):
    """The folder of each release's run, in one results folder."""
    folders = {}
    for release in RELEASES:
        source = UNPACKED / release / "results"
        folders[release] = tmp_path / json.loads((source / "results.json").read_text())["run"]["id"]
        shutil.copytree(source, folders[release])
    return folders


def reported(path):
    """The objectives of a junit.xml, with their outcomes."""
    cases = (case for case in ET.parse(path).iter("testcase") if case.get("classname") == junit.OBJECTIVES)
    return {
        case.get("name"): [part.tag for part in case if part.tag in ("skipped", "failure", "error")] for case in cases
    }


@pytest.mark.parametrize("release", RELEASES)
def test_a_stored_run_is_reported_whole(stored, release):
    folder, original = stored[release], UNPACKED / release / "results"
    document = json.loads((original / "results.json").read_text())
    (folder / "junit.xml").unlink()
    result = act(render, results_dir=str(folder.parent), run=folder.name)
    assert json.loads((folder / "results.json").read_text()) == document
    assert dict(leaves(load(folder / "results.json"))).items() >= dict(leaves(document)).items()
    assert (result["verdict"], result["green"]) == (document["judgement"]["verdict"], document["judgement"]["green"])
    assert results_problems(folder) == []  # today's schema, and every file that the run lists
    assert reported(folder / "junit.xml") == reported(original / "junit.xml")
    assert_shows_whole_run(folder, document)


@pytest.mark.parametrize("step", [1, -1])
@pytest.mark.parametrize("release", RELEASES[1:])
def test_runs_of_different_releases_are_compared(stored, release, step):
    base, new = (stored[RELEASES[0]], stored[release])[::step]
    result = act(compare, results_dir=str(base.parent), base=base.name, new=new.name)
    compared = {row["label"]: row for row in result["rows"]}
    shown = {}  # if a release renamed an objective, its row has the new side's label
    for side, folder in (("new", new), ("base", base)):
        objectives = load(folder / "results.json")["judgement"]["objectives"]
        labels = [shown.setdefault(row["id"], row["label"]) for row in objectives if row["value"] is not None]
        assert len(labels) > 5
        assert [label for label in labels if not compared[label][side][0].isdigit()] == []


def test_the_history_has_the_run_of_every_release(stored, tmp_path):
    result = act(history, results_dir=str(tmp_path))
    assert (result["runs"], result["unusable"], result["unfinished"]) == (len(RELEASES), [], [])
    table = csv.DictReader((tmp_path / "history/runs.csv").read_text(encoding="utf-8").splitlines())
    exported = {row["run"]: float(row["api-latency-p50 (ms)"]) for row in table}
    for folder in stored.values():
        objectives = load(folder / "results.json")["judgement"]["objectives"]
        (value,) = (row["value"] for row in objectives if row["id"] == "api-latency-p50")
        assert exported[folder.name] == pytest.approx(value, rel=1e-5)


def test_a_run_that_was_accepted_stays_accepted(stored, tmp_path):
    act(render, results_dir=str(tmp_path), run=stored["90b2eb0e"].name)
    started = load(stored["90b2eb0e"] / "results.json")["run"]["started"]
    assert read_runs(tmp_path).accepted.isoformat() == started


@pytest.mark.parametrize("release", RELEASES)
def test_stored_samples_are_read_whole(release):
    samples = UNPACKED / release / "results/samples"
    for path in samples.iterdir():
        assert mask_file_content(path.name, path.read_bytes(), Secrets()) == path.read_bytes()
    lines = (samples / "journal.jsonl").read_text().splitlines()
    for event, line in zip(journal.read(samples / "journal.jsonl"), lines, strict=True):
        assert event.items() >= json.loads(line).items()
    measured = load(samples.parent / "results.json")["measurements"]
    for phase, columns, count in (
        ("create", create.COLUMNS, measured["create"]["services"]),
        ("await", await_containers.COLUMNS, measured["await"]["expected"]),
        ("latency", calling.COLUMNS, measured["latency"]["calls"]),
    ):
        with gzip.open(samples / f"{phase}-samples.csv.gz", "rt") as stream:
            table = csv.DictReader(stream)
            assert len(list(table)) == count
            assert table.fieldnames == [name for name in columns if name in table.fieldnames]


@pytest.mark.parametrize(
    ("columns", "released"),
    [
        (create.COLUMNS, "origin_unix_s,service,sent_s,done_s,status,attempts,id,error"),
        (
            await_containers.COLUMNS,
            "container,service,node,scheduling_latency_s,create_to_running_s,state,placed_unix_s",
        ),
        (calling.COLUMNS, "origin_unix_s,intended_s,sent_s,done_s,error,method"),
        (probe.COLUMNS, "origin_unix_s,intended_s,sent_s,done_s,error,manager,method"),
        (resource_sampling.COLUMNS.split(","), "time,name,pid,start,rss_bytes,private_bytes,cpu_s,open_files,threads"),
        (resource_sampling.METRIC_COLUMNS.split(","), "time,name,metric,value"),
        (containerd_events.EventRecorder.COLUMNS.split(","), "time,what,container,value"),
    ],
)
def test_csv_columns_are_only_ever_appended(columns, released):
    assert list(columns)[: released.count(",") + 1] == released.split(",")


def case_names(objectives, scenario, measurements=None):
    """The JUnit cases of a run, by class, after a round trip through results.json."""
    judged = judging.judge(measurements or {}, {}, rows.load_rows(objectives), scale="small", scenario=scenario)
    options = {
        **fold(built_in_steps(scenario), {}, {}),
        "run": {"id": "20261123-120102-4f1a", "scale": "small", "scenario": scenario},
        "judgement": judged,
        "environment": {},
        "marks": [],
        "plan": {},
        "findings": [],
    }
    names: dict[str, list[str]] = {}
    for case in junit.document_cases(document_with(json.loads(encode(assemble(options))))):
        names.setdefault(case.classname, []).append(case.name)
    return names


@pytest.mark.parametrize("objectives", [BUILT_IN, REWORDED], ids=["as they are", "reworded"])
@pytest.mark.parametrize("scenario", CASES["scenarios"])
def test_junit_cases_keep_their_names(scenario, objectives):
    released, names = CASES["scenarios"][scenario], case_names(objectives, scenario, READ_AND_WRITE)
    assert [name for name in released["phases"] if name not in names["warren.load.phases"]] == []
    wanted = [f"{name}: {CASES['objectives'][name]}" for name in released["objectives"]]
    assert [name for name in wanted if name not in names["warren.load.objectives"]] == []
    suite = junit.suite_name({"scenario": scenario, "scale": "small"})
    assert suite == f"warren.load.{'small' if scenario == 'load' else scenario}"


def test_the_cases_of_each_rpc_keep_their_names():
    methods = {"ListServices": False, "ListNodes": False, "UpdateService": True, "DeleteSecret": True}
    latency = {"methods": [{"method": method, "write": write} for method, write in methods.items()]}
    names = case_names(REWORDED, "load", {"latency": latency})["warren.load.objectives"]
    for method, write in methods.items():
        for name in ("write-latency-p50", "write-latency-p99") if write else ("api-latency-p50", "api-latency-p99"):
            assert f"{name}-{method.lower()}: {method}: {CASES['objectives'][name]}" in names


def test_every_built_in_objective_has_a_fixed_junit_name():
    assert [row["id"] for row in BUILT_IN if "junit_name" not in row] == []


def test_a_users_sentence_names_the_case_unless_they_fix_its_name():
    own = {key: value for key, value in BUILT_IN[0].items() if key in rows.REQUIRED}
    changes = [
        {**own, "id": "own", "sentence": "Mine."},
        {**own, "id": "own-fixed", "sentence": "Mine.", "junit_name": "Fixed."},
        {"id": "worker-memory", "sentence": "My words."},
        {"id": "manager-memory", "limits": {"target": 100}},
    ]
    names = case_names(merging.merge(REWORDED, changes), "load")["warren.load.objectives"]
    kept = f"manager-memory: {CASES['objectives']['manager-memory']}"
    assert {"own: Mine.", "own-fixed: Fixed.", "worker-memory: My words.", kept} <= set(names)
