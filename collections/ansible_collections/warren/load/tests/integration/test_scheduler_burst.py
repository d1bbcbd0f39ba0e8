# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guide's Test Scheduler Performance, smaller and by a faster clock, on a sound cluster and on one that is not."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest

from .conftest import Sandbox

FEW: dict[str, Any] = {
    "services": 10,
    "replicas": 3,
    "warren_load_clock_factor": 5,
    "warren_load_managers": 1,
    "warren_load_workers": 3,
    "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
}


def results_of(sandbox: Sandbox) -> dict[str, Any]:
    results: dict[str, Any] = json.loads((sandbox.results / "latest/results.json").read_text(encoding="utf-8"))
    return results


@pytest.mark.long
def test_a_burst_on_a_sound_cluster(sandbox: Sandbox) -> None:
    assert sandbox.play("scheduler-burst", **FEW).rc == 0
    assert sandbox.processes() == {}
    results = results_of(sandbox)
    verdicts = {row["id"]: row["verdict"] for row in results["judgement"]["objectives"]}
    assert [verdicts[row] for row in ("schedule-p95", "schedule-rate", "start-p99")] == ["pass"] * 3
    assert {phase["status"] for phase in results["run"]["phases"]} == {"ok"}


@pytest.mark.long
def test_a_burst_is_told_tick_by_tick_and_a_late_scheduler_is_found(sandbox: Sandbox) -> None:
    # The delay alone misses all three limits, on a machine of any speed. Probes would only wait twice more.
    run = sandbox.play("scheduler-burst", **FEW, warren_load_defects="late-schedule=16", warren_load_probe_services=0)
    assert run.rc == 2
    assert sandbox.processes() == {}

    results = results_of(sandbox)
    assert results["run"]["scenario"] == "scheduler-burst"
    assert results["measurements"]["create"]["concurrency"] == 100
    assert results["measurements"]["await"]["settled"]
    scheduler = results["measurements"]["await"]["scheduler"]
    assert sum(row["containers"] for row in scheduler["rows"]) == 30
    assert scheduler["ticks"] == len(scheduler["rows"])
    assert scheduler["largest"] == max(row["containers"] for row in scheduler["rows"])
    assert {name for row in scheduler["rows"] for name in row["nodes"]} == {"worker-1"}
    assert results["measurements"]["cleanup"]["containers_left"] == 0
    verdicts = {row["id"]: row["verdict"] for row in results["judgement"]["objectives"]}
    failed = [name for name, verdict in verdicts.items() if verdict == "fail"]
    assert failed == ["schedule-p95", "schedule-rate", "start-p99"]
    (late,) = (found for found in results["findings"] if found["id"] == "scheduling")
    assert float(re.match(r"The scheduler placed the load in ([\d.]+) s", late["sentence"])[1]) >= 16
    assert "scheduler-period" not in {found["id"] for found in results["findings"]}  # only probes measure it
    assert "api-latency-p99" not in verdicts
    assert "latency" not in {phase["name"] for phase in results["run"]["phases"]}
    for name in ("report.txt", "report.md"):
        assert "Scheduler Burst:" in (sandbox.results / "latest" / name).read_text(encoding="utf-8")
    assert any("each container's time until it is scheduled" in fact["text"] for fact in results["plan"]["facts"])
