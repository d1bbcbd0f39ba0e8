# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""capacity.yml on the sandbox."""

import json
import xml.etree.ElementTree as ET

import pytest


def test_a_search_goes_down_on_a_new_cluster_and_judges_the_target(sandbox, tmp_path):
    untimed = ("api-latency-p50", "api-latency-p99", "scheduler-latency")
    (tmp_path / "objectives.yml").write_text(json.dumps([{"id": name, "disabled": True} for name in untimed]))
    run = sandbox.play(
        "capacity",
        services=120,
        budget="9m",
        replicas=1,
        predict=1000,
        warren_load_capacity_max=140,
        warren_load_clock_factor=5,
        warren_load_latency_seconds=1,
        warren_load_latency_rate=50,
        warren_load_defects="service-limit=135",
        warren_load_objectives_file=str(tmp_path / "objectives.yml"),
    )
    assert run.rc == 2
    assert sandbox.processes() == {}
    latest = sandbox.results / "latest"
    measured = json.loads((latest / "results.json").read_text(encoding="utf-8"))["measurements"]
    found = measured["capacity"]
    assert (found["holds"], found["fails_at"], found["cause"], found["ended"]) == (130, 140, "creates", "")
    assert [(row["size"], "new_cluster" in row) for row in found["sizes"]] == [(120, False), (140, False), (130, True)]
    second = json.loads((latest / "new-clusters/130/latest/results.json").read_text(encoding="utf-8"))["measurements"]
    assert second["resources"]["managers"][0]["pid"] != measured["resources"]["managers"][0]["pid"]
    assert all(row["memory"] > 10 for row in found["sizes"])
    assert (measured["cleanup"]["services_left"], measured["cleanup"]["containers_left"]) == (0, 0)
    assert "holds 130 services at 50 calls/s, fails at 140" in (latest / "report.txt").read_text(encoding="utf-8")
    page = (latest / "report.html").read_text(encoding="utf-8")
    assert "<b>Capacity:</b> holds 130 services" in page
    assert "Manager memory against size" in page
    cases = ET.parse(latest / "junit.xml").iter("testcase")
    failed = [case.get("name").partition(":")[0] for case in cases if case.find("failure") is not None]
    assert failed == ["capacity-services"]


@pytest.mark.long
def test_contradicting_settings_are_refused_before_anything_starts(sandbox):
    run = sandbox.play("capacity", warren_load_capacity_start=50, warren_load_capacity_max=10)
    assert run.rc == 2
    assert "warren_load_capacity_start is above warren_load_capacity_max: lower it." in " ".join(run.stdout.split())
    assert sandbox.processes() == {}
