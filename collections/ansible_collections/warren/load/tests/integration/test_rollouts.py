# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resizing and rolling updates, as playbooks and as steps of a user's scenario."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support import container_worlds
from ansible_collections.warren.load.tests.support.container_worlds import plays
from ansible_collections.warren.load.tests.support.netns import hosts, usable

__all__ = ["hosts", "plays"]  # the fixtures
FEW = {
    "services": 3,
    "replicas": 3,
    "warren_load_clock_factor": 10,
    "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
}


def play(sandbox, playbook, scenario="", **variables):
    """The exit code, the results, and the verdicts by id."""
    if scenario:
        (sandbox.folder / "mine.yml").write_text(scenario)
        variables["scenario_file"] = str(sandbox.folder / "mine.yml")
    run = sandbox.play(playbook, **FEW | variables)
    assert sandbox.processes() == {}
    results = json.loads((sandbox.results / "latest/results.json").read_text())
    assert results["measurements"]["cleanup"]["containers_left"] == 0
    return run.rc, results, {row["id"]: row["verdict"] for row in results["judgement"]["objectives"]}


def test_both_phases_as_steps(sandbox):
    scenario = """
    steps:
    - phase: create
    - phase: await
    - {id: up, phase: scale, with: {scale_to: 4}}
    - phase: rolling_update
    - {id: down, phase: scale, with: {scale_to: 1}}
    """
    code, results, verdicts = play(sandbox, "scenario", scenario, warren_load_repairs="rolling-update")
    assert code == 0
    for row in ("scale-converged-up", "scale-converged-down", "update-finished", "containers-running"):
        assert verdicts[row] == "pass"
    assert verdicts["containers-stopped"] == "pass"
    assert results["measurements"]["rolling_update"]["fewest_available"]["value"] >= 3
    assert "down: 12 to 3 replicas in " in (sandbox.results / "latest/report.txt").read_text()
    for step in ("up", "rolling_update", "down"):
        assert (sandbox.results / f"latest/samples/{step}-samples.csv.gz").is_file()


@pytest.mark.long
def test_rounds_followed_by_other_steps(sandbox):
    scenario = """
    steps:
    - repeat: 2
      steps: [{phase: create}, {phase: await}, {phase: scale}, {phase: rolling_update}]
    - {id: reads, phase: latency, beside: rolling_update, with: {latency_calls: 30, latency_rate: 30}}
    - {id: down, phase: scale, with: {scale_to: 1}}
    - phase: await
    - {phase: latency, with: {latency_calls: 30, latency_rate: 30}}
    """
    _code, results, verdicts = play(sandbox, "scenario", scenario, replicas=1, warren_load_clock_factor=20)
    assert {phase["status"] for phase in results["run"]["phases"]} == {"ok"}
    assert results["measurements"]["steps"]["scale-2"]["desired"] == 18
    failed = {name for name, verdict in verdicts.items() if verdict == "fail"}
    assert all(name.startswith(("update-available", "update-one-by-one")) for name in failed), failed
    assert verdicts["containers-running"] == verdicts["update-finished-rolling-update-2"] == "pass"


@pytest.mark.long
def test_an_update_with_downtime_fails(sandbox):
    code, _results, verdicts = play(sandbox, "rolling-update", warren_load_clock_factor=2)
    assert (code, verdicts["update-finished"], verdicts["update-available"]) == (2, "pass", "fail")


@pytest.mark.long
def test_a_scale_that_never_converges_fails(sandbox):
    code, _results, verdicts = play(sandbox, "scale", warren_load_defects="stuck-scale", warren_load_await_deadline=8)
    assert (code, verdicts["scale-converged-up"]) == (2, "fail")


@pytest.mark.long
@pytest.mark.skipif(not usable(), reason="needs root on Linux, and network namespaces")
@pytest.mark.skipif(not container_worlds.usable(), reason=container_worlds.WHY_NOT or "needs control groups")
def test_real_containers_that_are_replaced_have_not_died(plays, hosts):
    steps = ["create", "await", "scale", "rolling_update", "scale, id: down, with: {scale_to: 1}"]
    scenario = plays.folder / "mine.yml"
    scenario.write_text("steps:\n" + "".join(f"- {{phase: {step}}}\n" for step in steps))
    plays.run("scenario", code=2, scenario_file=str(scenario), **{**FEW, "services": 2, "replicas": 2})
    results = json.loads((plays.folder / "results/latest/results.json").read_text())
    verdicts = {row["id"]: row["verdict"] for row in results["judgement"]["objectives"]}
    assert [verdicts[row] for row in ("update-finished", "containers-running", "containers-died")] == ["pass"] * 3
    assert verdicts["update-available"] == "fail"
    assert hosts.run("worker-1", f"{container_worlds.CTR} --namespace warren containers list --quiet") == ""
