# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sandbox from up to down, and the whole load test on it, as a person starts them."""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.state import lock
from ansible_collections.warren.load.plugins.module_utils.node.system import ports, process_table
from ansible_collections.warren.load.tests.support.objectives import IMPOSSIBLE

from .conftest import Sandbox, new_sandbox

COUNTS = Path(__file__).with_name("counts.yml")
REPORTS = ("report.txt", "report.md", "report.html", "junit.xml")
FEW: dict[str, Any] = {
    "services": 10,
    "replicas": 2,
    "warren_load_clock_factor": 10,
    "warren_load_latency_calls": 200,
    "warren_load_objectives_file": str(COUNTS),
}
PASSWORD = "ieNgu3Aihoo"
WITHOUT = "Simulated managers have no profiles"


@pytest.fixture(scope="module")
def up(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sandbox]:
    """A sandbox that playbook cluster-up started, for the tests that need one. The last of them takes it down."""
    with new_sandbox(tmp_path_factory.mktemp("up")) as made:
        made.variables["warren_load_clock_factor"] = 10
        assert made.play("cluster-up", "--check").rc == 0
        assert made.processes() == {}
        assert not list(made.folder.glob("state/*/*/data"))
        assert made.play("cluster-up").rc == 0
        yield made


@pytest.mark.long
def test_up_again_changes_nothing(up: Sandbox) -> None:
    running = up.processes()
    assert running
    again = up.play("cluster-up")
    assert again.rc == 0
    assert again.changed_tasks == []

    status = up.play("cluster-status")
    assert status.rc == 0
    assert status.changed == 0
    assert "Cluster sandbox (simulated)" in status.stdout
    assert up.processes() == running


@pytest.mark.long
def test_a_run_that_fails_leaves_the_cluster_that_was_there(up: Sandbox) -> None:
    """One objective cannot be met: exit code 2, after the results are written and the services removed.

    The services are of two kinds. Profiles are asked for, too: simulated managers have none, and that fails nothing.
    """
    running = up.processes()
    kinds = up.folder / "services.yml"
    kinds.write_text(f"- {{replicas: 3, env: {{DB_PASSWORD: {PASSWORD}}}}}\n- {{replicas: 1}}\n", encoding="utf-8")
    objectives = up.folder / "objectives.yml"
    objectives.write_text(COUNTS.read_text(encoding="utf-8") + IMPOSSIBLE, encoding="utf-8")
    own = {"warren_load_objectives_file": str(objectives), "services_file": str(kinds)}
    longer = {"warren_load_latency_seconds": 4, "warren_load_latency_calls": 400}  # for the cost per call
    few = {name: value for name, value in FEW.items() if not name.endswith("replicas")}  # each kind has its own
    run = up.play("load-small", **few | own | longer, profile=True)
    assert run.rc == 2
    assert "warren.load verdict: fail" in run.stdout
    assert up.processes() == running
    assert 8 <= len(run.executions) <= 14, sorted(run.executions)
    assert any("services created" in line for line in run.progress)

    latest = (up.results / "latest").resolve()
    results = json.loads((latest / "results.json").read_text(encoding="utf-8"))
    assert results["measurements"]["create"]["created"] == 10
    assert results["measurements"]["await"]["running"] == results["plan"]["containers"] == 20
    assert "5 of registry.k8s.io/pause:3.9 x 3" in " ".join(run.stdout.split())
    assert PASSWORD not in run.stdout
    assert [row["step"] for row in results["anatomy"] if row["high"] is None] == ["start"]  # hollow workers have none
    assert results["measurements"]["cleanup"]["services_left"] == 0
    assert results["measurements"]["cleanup"]["containers_left"] == 0
    assert [row["id"] for row in results["judgement"]["objectives"] if row["verdict"] == "fail"] == ["impossible"]

    cases = ET.parse(latest / "junit.xml").getroot().findall(".//testcase")
    bad = [case.get("name") for case in cases if case.find("failure") is not None or case.find("error") is not None]
    assert bad == ["impossible: No service is created."]

    assert {path.name for path in latest.iterdir()} == {"results.json", *REPORTS, "samples", "steps", "logs"}
    fetched = [f"{name}/{path.name}" for name in ("samples", "logs") for path in (latest / name).iterdir()]
    assert sorted(results["files"]) == sorted(fetched)
    assert "--token (removed)" in (latest / "logs/manager-1.log").read_text(encoding="utf-8")
    assert (up.results / "junit.xml").read_bytes() == (latest / "junit.xml").read_bytes()
    (shown,) = [line for line in run.progress if "Warren Load Test Results" in line]
    lines = re.sub(r"\x1b\[[0-9;]*m", "", shown).strip().splitlines()
    assert lines[1].startswith("✗ Impossible: 10")
    assert re.fullmatch(rf"Logs: .*/{latest.name}/logs", lines[-2])
    assert re.fullmatch(rf"Report: .*/{latest.name}/report.html", lines[-1])
    assert "drawing it failed" not in (latest / "report.html").read_text(encoding="utf-8")
    assert results["run"]["command"]["playbooks"] == ["playbooks/load-small.yml"]
    assert results["run"]["command"]["settings"]["profile"] is True
    assert results["measurements"]["cost"]["cpu_per_call"]["value"] > 0
    assert results["measurements"]["cost"]["allocated_per_call"]["value"] is None  # the simulator has no such counter
    assert results["run"]["settings"]["profile"] is True
    assert sorted(results["run"]["digests"]) == ["objectives_file", "services_file"]
    program = results["environment"]["program"]
    assert program["simulator"]
    assert len(program["sha256"]) == 64
    (host,) = results["environment"]["hosts"]
    assert host["cores"] > 0
    assert host["memory"] > 0

    assert "Profiling: true" in shown
    assert results["run"]["profiling"] is True
    assert results["measurements"]["profiles"]["captures"] == []
    assert [finding["severity"] for finding in results["findings"] if finding["sentence"].startswith(WITHOUT)] == [
        "warning"
    ]

    # All reports again from results.json alone, with the same outcome.
    before = {name: (latest / name).read_bytes() for name in ("report.txt", "report.md")}
    for name in before:
        (latest / name).unlink()
    again = up.play("report", run=latest.name)
    assert again.rc == 2
    assert "FAIL" in again.stdout
    assert {name: (latest / name).read_bytes() for name in before} == before
    named = {case.get("name") for case in ET.parse(latest / "junit.xml").getroot().iter("testcase")}
    assert {case.get("name") for case in cases} <= named

    # A second run, beside it.
    older = latest.parent / "20200101-000000-0000"
    shutil.copytree(latest, older)
    document = results | {"run": results["run"] | {"id": older.name, "scale": "large"}}
    (older / "results.json").write_text(json.dumps(document), encoding="utf-8")
    compared = up.play("compare")
    assert compared.rc == 0
    assert "Not the same scale: large, now small." in compared.stdout
    assert (latest / f"compare-{older.name}.md").is_file()


@pytest.mark.long
def test_profiles_of_simulated_managers_are_not_taken(up: Sandbox) -> None:
    run = up.play("capture-profiles")
    assert run.rc == 0
    (line,) = (line for line in run.progress if WITHOUT in line)
    assert line.count("\n") <= 1


@pytest.mark.long
def test_down_asks_first_where_somebody_tests(up: Sandbox) -> None:
    """Where no terminal is there to answer, that is a no. Last of these, since it takes the sandbox down."""
    running = up.processes()
    assert up.play("cluster-down", "--check").rc == 0
    assert up.processes() == running

    held = lock.new_lock("sandbox", "20261123-120102-4f1a", 600, time.time(), os.getpid())
    lock.acquire(f"{up.state}/sandbox/locks/sandbox.json", held, time.time())
    refused = up.play_unattended("cluster-down")
    assert refused.returncode == 2
    said = " ".join(refused.stdout.split())
    assert f"Cluster sandbox is in use by {held.owner}" in said
    assert "without a terminal, set -e confirm=yes." in said
    assert up.processes() == running

    assert up.play("cluster-down", confirm=True).rc == 0
    assert up.processes() == {}
    assert not (up.state / "sandbox").exists()
    again = up.play("cluster-down")
    assert again.rc == 0
    assert again.changed_tasks == []


@pytest.mark.long
def test_a_cluster_that_does_not_come_up(sandbox: Sandbox) -> None:
    """The run breaks before its plan, and leaves a folder of its own all the same, which says why."""
    address = f"127.0.0.1:{sandbox.port_base}"
    with socket.create_server(("127.0.0.1", sandbox.port_base)):
        run = sandbox.play("load-small", **FEW)
        owner = ports.describe_listener(address)
    assert run.rc == 2
    assert sandbox.processes() == {}
    sentence = (
        f"manager-1 cannot start: {owner} listens on {address} already; choose other ports with warren_load_port_base."
    )
    assert re.fullmatch(r"\S+ \(process \d+\)" if process_table.has_proc() else "another program", owner)
    latest = (sandbox.results / "latest").resolve()
    results = json.loads((latest / "results.json").read_text(encoding="utf-8"))
    assert results["judgement"]["verdict"] == "error"
    assert [finding["sentence"] for finding in results["findings"]] == [f"The phase bring-up failed: {sentence}"]
    assert set(results["measurements"]) == {"defects"}
    assert [(phase["name"], phase["error"]) for phase in results["run"]["phases"] if phase["status"] == "failed"] == [
        ("bring-up", sentence)
    ]
    assert sentence in " ".join((latest / "report.txt").read_text(encoding="utf-8").split())
    cases = ET.parse(latest / "junit.xml").getroot().findall(".//testcase")
    assert "bring-up" in [case.get("name") for case in cases if case.find("error") is not None]
