# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""ab.yml and repeat.yml, with real runs below them."""

import json
import os
import signal
import subprocess
import xml.etree.ElementTree as ET

import pytest

from ansible_collections.warren.load.tests.support import netns, stored_runs
from ansible_collections.warren.load.tests.support.plays import ROOT, Place
from ansible_collections.warren.load.tests.support.worlds import free_ports

PROGRAMS = {"base_binary": "simulator", "new_binary": "simulator", "runs": 2}
SAME = {**PROGRAMS, "warren_load_latency_seconds": 3}
# A schedule of its own keeps a comparison sequential, even for root.
SEQUENTIAL = {**PROGRAMS, "warren_load_latency_arrivals": "poisson"}
needs_namespaces = pytest.mark.skipif(not netns.usable(), reason="needs root on Linux, and network namespaces")


@pytest.fixture
def place(tmp_path):
    place = Place(tmp_path, ROOT / "inventories/sandbox", {"warren_load_port_base": free_ports(30)})
    yield place
    place.kill_all()


@pytest.fixture
def rounds(place):
    """A place without the settings that need a full load test."""
    del place.variables["warren_load_latency_calls"], place.variables["warren_load_objectives_file"]
    return place


def read(place, name):
    return json.loads((place.results / name).read_text(encoding="utf-8"))


def cases(path):
    return {case.get("name"): [child.tag for child in case] for case in ET.parse(path).iter("testcase")}


def wait_for_step(place, play, number, step):
    def began():
        logs = place.results.glob(f"latest-*/logs/{number:02d}*.log")
        return any(f"\n{step} " in "\n" + log.read_text(encoding="utf-8") for log in logs)

    play.until(began, f"the step {step} of run {number}")


def strike_in_run(place, play, number, blow):
    # A round's log has only the steps that a poll saw, and `create` can end between two polls.
    wait_for_step(place, play, number, "latency")
    assert play.strike(blow) != 0
    place.wait_until_gone()
    assert place.locks() == []


@needs_namespaces
@pytest.mark.usefixtures("rounds")
def test_programs_run_side_by_side_and_resume_after_ctrl_c(place):
    strike_in_run(place, place.start("ab", **SAME), 2, signal.SIGINT)
    assert list(place.state.glob("*/runs/*")) == []
    assert len(read(place, "latest-ab/series.json")["attempts"]) == 2

    # Have Ansible pack the modules, as it does for any host but this one.
    place.environment = {"ANSIBLE_KEEP_REMOTE_FILES": "1", "ANSIBLE_REMOTE_TMP": str(place.folder / "remote")}
    play = place.start("ab", **SAME, resume="latest")
    code = play.wait()
    place.wait_until_gone()
    assert (place.locks(), list(place.state.glob("*/runs/*"))) == ([], [])
    summary = read(place, "latest-ab/summary.json")
    assert code == (0 if summary["green"] else 2)
    assert (summary["method"].partition(",")[0], summary["differences"]) == ("side by side", [])
    compared = {change["id"] for change in summary["changes"] if len(change["base"]) == len(change["new"]) == 2}
    assert compared >= {
        "api-latency-p50",
        "create-p50",
        "delete-p50",
        "heartbeat-p50",
        "list-containers-p50",
        "manager-cpu",
    }
    for runs in zip(summary["runs"]["base"], summary["runs"]["new"], strict=True):
        base, new = (
            read(place, f"latest-ab/{side}/{run}/results.json")["measurements"]["latency"]
            for side, run in zip(("base", "new"), runs, strict=True)
        )
        assert base["turns"]["round"] == new["turns"]["round"]
        assert base["calls"] == new["calls"] == new["ok"]
    assert "round 2 of 2" in play.output
    assert "WARNING" not in play.output


@pytest.mark.long
@needs_namespaces
@pytest.mark.usefixtures("rounds")
def test_a_manager_that_dies_in_a_round_fails_the_comparison(place):
    play = place.start("ab", **SAME | {"warren_load_latency_seconds": 10})
    wait_for_step(place, play, 1, "latency")
    subprocess.run(["pkill", "-KILL", "-f", f"cluster init .*{place.state}/sandbox/runs/[^/]*/new/"], check=True)
    assert play.wait() == 2
    summary = read(place, "latest-ab/summary.json")
    assert (summary["verdict"], [len(runs) for runs in summary["runs"].values()]) == ("fails", [2, 2])
    assert "Warren crashed or restarted in 1 of 3 new runs" in summary["summary"]


@pytest.mark.long
@needs_namespaces
@pytest.mark.usefixtures("rounds")
def test_a_killed_round_leaves_nothing(place):
    strike_in_run(place, place.start("ab", **SAME), 1, signal.SIGKILL)
    assert list(place.state.glob("*/runs/*")) == []


@pytest.mark.long
def test_a_killed_comparison_cleans_up_and_resumes(place):
    strike_in_run(place, place.start("ab", **SEQUENTIAL), 2, signal.SIGKILL)
    (first,) = read(place, "latest-ab/series.json")["attempts"]
    assert "error" in cases(place.results / "junit.xml")["ab runs to its end"]

    other = place.start("ab", **SEQUENTIAL, resume="latest", services=7)
    assert other.wait() == 2
    assert "because warren_load_services changed" in " ".join(other.output.split())

    play = place.start("ab", **SEQUENTIAL, resume="latest")
    code = play.wait()
    place.wait_until_gone()
    summary = read(place, "latest-ab/summary.json")
    assert code == (0 if summary["green"] else 2)
    assert [len(summary["runs"][side]) for side in ("base", "new")] == [2, 2]
    assert summary["runs"][first["side"]][0] == first["run"]
    assert summary["differences"] == []
    assert summary["changes"][0]["low"] < summary["changes"][0]["high"]
    assert "run 4 of 4" in play.output
    assert summary["notes"][0].startswith("The programs ran one after the other, because ")
    assert "WARNING" not in play.output
    assert cases(place.results / "latest-ab/junit.xml").items() < cases(place.results / "junit.xml").items()


def test_sets_of_stored_runs_set_the_exit_code(place):
    for name, first, p50 in (("main", 0, 2), ("branch", 3, 2.4)):
        stored_runs.store(place.results / name, *(stored_runs.run(first + day, p50 + day / 100) for day in range(3)))
    place.variables = {"warren_load_results_dir": str(place.results)}
    play = place.start("compare", base="main", new="branch")
    assert play.wait() == 2
    assert "API latency p50 rose by 20 %" in play.output
    ids = sorted(path.name for path in (place.results / "main").iterdir())
    place.run("compare", base=[f"main/{name}" for name in ids], new="branch", threshold="30%")


@pytest.mark.long
def test_repeat_leaves_a_running_cluster_up_and_ab_refuses_it(place):
    place.run("cluster-up")
    place.run("load-small", keep=True)
    nodes = place.left()
    play = place.start("ab", **PROGRAMS)
    assert play.wait() == 2
    assert "is up, and ab.yml needs a new one for each run" in play.output
    assert "error" in cases(place.results / "junit.xml").popitem()[1]

    play = place.start("repeat", runs=2, playbook="load-small")
    wait_for_step(place, play, 2, "create")
    play.strike(signal.SIGINT)
    place.wait_until_left(nodes)
    place.run("repeat", runs=2, playbook="load-small", resume="latest")
    assert read(place, "latest-repeat/summary.json")["summary"] == "2 of 2 runs passed."
    assert "6 services" in " ".join(place.run("cleanup").output.split())  # the kept ones, and no others
    place.run("cluster-down")


@pytest.mark.long
@pytest.mark.skipif(not os.environ.get("WARREN_BINARY"), reason="WARREN_BINARY does not name a real Warren")
def test_a_program_that_does_not_start_fails_the_comparison(place, tmp_path):
    broken = tmp_path / "warren"
    broken.write_text("#!/bin/sh\necho 'panic: at the start' >&2\nexit 1\n")
    broken.chmod(0o755)
    place.variables["warren_load_clock_factor"] = 1
    play = place.start("ab", base_binary=os.environ["WARREN_BINARY"], new_binary=str(broken), runs=3)
    assert play.wait() == 2
    summary = read(place, "latest-ab/summary.json")["summary"]
    assert summary.startswith("2 of 2 new runs ended with an error: ")
    assert "is not a Warren program" in summary  # it fails on --help, before any start
    assert summary.endswith("The series stopped after 2 errors in a row.")
    place.wait_until_gone()
