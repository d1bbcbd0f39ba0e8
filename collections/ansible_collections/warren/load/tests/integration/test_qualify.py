# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""qualify.yml, with real runs below it."""

from __future__ import annotations

import contextlib
import json
import os
import signal
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import features
from ansible_collections.warren.load.plugins.module_utils.node.inspection import programs
from ansible_collections.warren.load.plugins.module_utils.node.rounds import namespaces
from ansible_collections.warren.load.plugins.plugin_utils.plan.scenario_files import REPRODUCERS
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network
from ansible_collections.warren.load.tests.support.plays import ROOT, Place
from ansible_collections.warren.load.tests.support.worlds import free_ports

WARREN = os.environ.get("WARREN_BINARY", "")


@pytest.fixture
def place(tmp_path):
    place = Place(tmp_path, ROOT / "inventories/sandbox", {"warren_load_port_base": free_ports(30)})
    yield place
    place.kill_all()


def scorecard(place):
    summary = json.loads((place.results / "latest-qualify/summary.json").read_bytes())
    return summary, {row["id"]: row["state"] for row in summary["rows"]}


def test_one_part_on_the_simulator(place):
    play = place.start("qualify", part="services", scale="massive", warren_load_clock_factor=3)
    assert play.wait() == 0, play.output
    place.wait_until_gone()
    summary, rows = scorecard(place)
    assert [rows[name] for name in ("scale", "dead-container", "update")] == ["passed", "passed", "known defect"]
    assert set(summary["parts"][0]["excused"].values()) == {"rolling-update"}
    assert (place.results / "latest-qualify" / summary["parts"][0]["page"]).is_file()
    assert "dead-container: A dead container is replaced" in (place.results / "junit.xml").read_text()
    assert f"warren.load verdict: {summary['verdict']}" in play.output
    assert "WARNING" not in play.output


def answers(place):
    return {answer["id"]: answer["state"] for answer in scorecard(place)[0]["defects"]}


@pytest.mark.parametrize(
    ("settings", "state", "code"),
    [
        ({}, "seen", 0),
        pytest.param({"warren_load_fixed": "records"}, "seen", 2, marks=pytest.mark.long),
        pytest.param({"warren_load_repairs": "records"}, "absent", 0, marks=pytest.mark.long),
    ],
    ids=["seen", "listed", "repaired"],
)
def test_a_reproducer_on_the_simulator(place, settings, state, code):
    play = place.start("qualify", part="records", scale="massive", warren_load_clock_factor=3, **settings)
    assert play.wait() == code, play.output
    place.wait_until_gone()
    assert answers(place)["records"] == state
    assert ("(records)\n    seen: " if state == "seen" else f"records  {state}: ") in play.output
    assert "WARNING" not in play.output


@pytest.mark.long
@pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren")
@pytest.mark.parametrize("defect", sorted(path.stem for path in REPRODUCERS.glob("*.yml")))
def test_a_reproducer_answers_on_a_real_warren(place, tmp_path, defect):
    """WARREN_BINARY may be any build, so either answer will do. One that is not listed as fixed is never red."""
    if obstacle := sandbox_network.machine_obstacle():
        pytest.skip(f"real containers need {obstacle.need}")
    networks = tmp_path / "networks"
    settings = {"part": defect, "warren_load_binary": WARREN, "warren_load_netns_directory": str(networks)}
    if defect == "register-crash":  # the usual file disables process-stability, whose miss explains the failed cleanup
        settings["warren_load_objectives_file"] = str(Path(__file__).with_name("counts.yml"))
    play = place.start("qualify", **settings)
    code = play.wait(within=1200)
    if f"part names {defect}, which cannot run" in play.output:
        pytest.skip(f"WARREN_BINARY cannot test {defect}")
    assert code == 0, play.output
    place.wait_until_gone()
    assert (answers(place)[defect] in ("seen", "absent"), networks.exists()) == (True, False)


@pytest.mark.long
def test_ctrl_c_leaves_nothing_and_the_part_can_be_resumed(place):
    options = {"part": "leader-loss", "warren_load_clock_factor": 3}
    play = place.start("qualify", **options)

    def is_loaded():
        return any("\ncreate " in log.read_text() for log in place.results.glob("latest-qualify/logs/*.log"))

    play.until(is_loaded, "the creates")
    assert play.strike(signal.SIGINT) != 0
    assert "The cleanup is still running" in play.output
    place.wait_until_gone()
    assert place.locks() == []

    play = place.start("qualify", **options, resume="latest")
    assert play.wait() == 0, play.output
    assert len(list(place.results.glob("qualify-*"))) == 1
    _summary, rows = scorecard(place)
    assert rows["leader-loss"] == rows["writes"] == "passed"


@pytest.mark.long
def test_a_cleanup_removes_the_parts_only_once_they_are_killed(place):
    for reason, _remedy in namespaces.obstacles():
        pytest.skip(f"this machine {reason}")
    play = place.start("qualify", part="worker-loss,outage")
    play.until(lambda: len(list(place.state.glob("*/manager-1/pid.json"))) == 2, "the managers of two parts")
    for pid in place.left():
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGSTOP)
    place.run("cleanup")
    assert len(list(place.state.glob("*/manager-1/pid.json"))) == 2

    while place.left():
        place.kill_all()
    play.wait()
    place.run("cleanup")
    assert [folder.name for folder in place.state.iterdir()] == [".code"]
    assert (place.results / "latest-qualify/series.json").exists()


@pytest.mark.long
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL], ids=["ctrl-c", "kill-9"])
def test_parts_in_flight_leave_nothing_and_can_be_resumed(place, number):
    for reason, _remedy in namespaces.obstacles():
        pytest.skip(f"this machine {reason}")
    play = place.start("qualify", warren_load_clock_factor=3)

    def are_in_flight():
        logs = place.results.glob("latest-qualify/logs/*.log")
        return sum("\ncreate " in log.read_text() for log in logs) >= 4

    play.until(are_in_flight, "three parts after the load")
    assert play.strike(number) != 0
    place.wait_until_gone()
    assert sorted(folder.name for folder in place.state.iterdir()) == [".code", "sandbox"]

    play = place.start("qualify", warren_load_clock_factor=3, resume="latest")
    assert play.wait() == 0, play.output
    assert "run side by side" in play.output
    summary, rows = scorecard(place)
    assert [part["name"] for part in summary["parts"]] == ["load", "services", "worker-loss", "leader-loss", "outage"]
    assert rows["scale"] == rows["worker-loss"] == rows["writes"] == "passed"


@pytest.mark.long
@pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren")
def test_a_real_hybrid_node_runs_containers_and_leaves_nothing(place, tmp_path):
    if obstacle := sandbox_network.machine_obstacle():
        pytest.skip(f"real containers need {obstacle.need}")
    if not programs.has_flag(WARREN, programs.MANAGER_ONLY):
        pytest.skip("WARREN_BINARY has no hybrid mode")
    networks = tmp_path / "networks"
    play = place.start("qualify", part="hybrid", warren_load_binary=WARREN, warren_load_netns_directory=str(networks))
    assert play.wait() == 0, play.output
    summary, rows = scorecard(place)
    assert (rows, networks.exists()) == ({"hybrid": "passed"}, False)
    assert summary["rows"][0]["measured"].startswith("started 9, stopped 3")


@pytest.mark.long
@pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren")
def test_each_feature_of_a_real_node_is_tried_and_nothing_is_left(place, tmp_path):
    if obstacle := sandbox_network.machine_obstacle():
        pytest.skip(f"real containers need {obstacle.need}")
    if not programs.has_flag(WARREN, programs.MANAGER_ONLY):
        pytest.skip("WARREN_BINARY has no hybrid mode")
    networks = tmp_path / "networks"
    play = place.start("qualify", part="features", warren_load_binary=WARREN, warren_load_netns_directory=str(networks))
    assert play.wait(within=900) == 0, play.output
    place.wait_until_gone()
    rows = scorecard(place)[1]
    assert (list(rows), networks.exists()) == (list(features.FEATURES), False)
    assert set(rows.values()) <= {"passed", "known defect"}
