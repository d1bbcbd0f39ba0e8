# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a run is printed and stored, unless the run is refused."""

from __future__ import annotations

import datetime as dt
import json
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import planning
from ansible_collections.warren.load.plugins.plugin_utils.run.begin.planning import recent_run_durations
from ansible_collections.warren.load.plugins.plugin_utils.run.end import unfinished
from ansible_collections.warren.load.tests.support.runs import RUN_ID, Tasks

CHECK_MODE = {"ansible_check_mode": True}


@pytest.fixture
def shown(monkeypatch):
    texts = []
    monkeypatch.setattr(planning, "show", lambda lines: texts.append(render(lines)))
    return texts


def prepare(run, **variables):
    """Return the result of the stage that plans the run."""
    tasks = Tasks(run)
    for stage in ("check", "begin"):
        assert not tasks(stage).get("failed")
    return tasks("prepare", **variables)


@pytest.mark.parametrize("check", [False, True])
def test_plan_is_printed_and_kept(run, shown, check, tmp_path, monkeypatch):
    planned = run("load", {"ansible_check_mode": check})
    prepare(planned)
    state = planned.state
    assert state.plan["containers"] == 150
    assert state.identity["results_path"] == str(tmp_path / "results/20261123-120102-4f1a")
    printed = shown[0].splitlines()
    json.dumps(state.plan)
    monkeypatch.setattr(planning, "verbose", lambda: True)
    prepare(planned)
    full_plan = shown[1].splitlines()
    assert printed == full_plan if check else len(printed) <= 10 < len(full_plan)


def test_a_run_that_would_outlast_its_hosts_is_refused(run):
    def soak(hours, facts=None):
        planned = run("soak", facts, hold=hours * 3600)
        end = dt.datetime.now(dt.UTC) + dt.timedelta(hours=8)
        variables = planned.variables.context[0]
        variables["groups"]["workers"] = ["worker-1"]
        variables["hostvars"]["worker-1"] = {"aws_ec2_tags": {"warren-load-expires": f"{end:%Y%m%dT%H%M%SZ}"}}
        return planned

    refused = prepare(soak(12))
    assert refused["failed"]
    assert "warren_load_expires_after=13" in refused["msg"]
    prepare(checked := soak(12, CHECK_MODE))
    assert "worker-1 terminates" in checked.state.plan["notes"][-1]
    assert "failed" not in prepare(soak(7))


def test_a_plan_with_a_wrong_objective_is_refused(run, shown, tmp_path):
    (changes := tmp_path / "objectives.yml").write_text("- {id: no-such-objective, disabled: true}")
    result = Tasks(run("load", objectives_file=str(changes)))("prepare")
    assert result["failed"]
    assert "no-such-objective" in result["msg"]
    assert shown == []


def test_the_plan_is_stored_in_case_the_run_is_killed(run, tmp_path):
    prepare(run("load", CHECK_MODE))
    assert not (tmp_path / "results").exists()
    prepare(planned := run("load"))
    begun = unfinished.read_begun(Path(planned.state.identity["results_path"]))
    assert (begun["run"]["id"], begun["run"]["containers"], begun["work_dir"]) == (RUN_ID, 150, planned.work_dir)


@pytest.fixture
def results(tmp_path):
    """Adds a run to a folder of results."""

    def add(number, cluster="mine", took=100.0, cold=(), **more):
        measured = {
            "await": {"settled": True, "expected": 150, "duration": took},
            "containers": {"hosts": ["w1"], "cold": list(cold)},
            "cleanup": {"duration": 30.0},
        }
        folder = tmp_path / f"20261123-1201{number:02}-4f1a"
        folder.mkdir()
        run = {"id": folder.name, "cluster": cluster, "scenario": "load"}
        judgement = {"verdict": "pass", "green": True, "counts": {}, "summary": "pass", "objectives": []}
        document = {"schema": 1, "environment": {}, "findings": [], "judgement": judgement}
        (folder / "results.json").write_text(json.dumps(document | {"run": run, "measurements": measured | more}))

    return add


def test_the_last_runs_of_the_same_cluster_tell(results, tmp_path):
    results(1, took=9.0)
    for number, took in ((2, 16.0), (3, 15.0), (4, 17.0)):
        results(number, took=took)
    results(5, took=104.0, cold=["w1"])
    results(6, cluster="another")
    results(7, containers={})  # hollow workers
    results(8, **{"await": {"settled": False, "expected": 150, "duration": 300.0}})
    warm = recent_run_durations(str(tmp_path), "mine", at_hand=True)
    assert [row["await"] for row in warm] == [17.0, 15.0, 16.0]
    assert warm[0] == {"containers": 150.0, "await": 17.0, "cleanup": 30.0}
    assert [row["await"] for row in recent_run_durations(str(tmp_path), "mine", at_hand=False)] == [104.0]
    assert [row["await"] for row in recent_run_durations(str(tmp_path), "mine", at_hand=None)] == [104.0, 17.0, 15.0]


def test_what_cannot_be_read_tells_nothing(results, tmp_path):
    results(1)
    for number, content in enumerate((b"{", b"[]", b'{"measurements": {"await": 7}}'), 2):
        folder = tmp_path / f"20261123-1201{number:02}-4f1a"
        folder.mkdir()
        (folder / "results.json").write_bytes(content)
    assert len(recent_run_durations(str(tmp_path), "mine", at_hand=None)) == 1
    assert recent_run_durations(str(tmp_path / "nowhere"), "mine", at_hand=None) == []
