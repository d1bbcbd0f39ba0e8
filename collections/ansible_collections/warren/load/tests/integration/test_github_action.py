# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The composite action, with a real installation of Ansible and real runs."""

import json
import shutil
import xml.etree.ElementTree as ET

import pytest

from ansible_collections.warren.load.tests.support.github_job import Job
from ansible_collections.warren.load.tests.support.plays import LITTLE, OBJECTIVES


@pytest.fixture
def job(tmp_path):
    made = Job(tmp_path)
    shutil.copy(OBJECTIVES, made.workspace / "my objectives.yml")
    return made


def settings(sandbox, **changes):
    variables = LITTLE | sandbox.variables | {"warren_load_objectives_file": "my objectives.yml"} | changes
    del variables["warren_load_results_dir"], variables["warren_load_latency_seconds"]
    return "\n".join(f"{name}={value}" for name, value in variables.items())


def junit_problems(use):
    return [node.get("message") for node in ET.parse(use.outputs["junit"]).iter() if node.tag in ("error", "failure")]


@pytest.mark.long
def test_a_load_test_and_then_a_refused_one(job, sandbox):
    first = job.use({"binary": "simulator", "settings": settings(sandbox)})
    assert (first.success, first.outputs["verdict"]) == (True, "pass")
    assert "Warren load test: PASS" in first.summary
    assert first.outputs["artifact"] in first.summary
    assert "ansible-playbook -i inventories/sandbox playbooks/load-small.yml " in first.summary.replace("'", "")
    assert str(job.temp) not in first.summary
    assert "WARNING" not in first.log
    assert junit_problems(first) == []
    files = job.artifacts[first.outputs["artifact"]]
    assert {"junit.xml", "report.html", "report.md"} <= files.keys()
    assert json.loads(files["results.json"])["run"]["settings"]["services"] == LITTLE["services"]

    second = job.use({"binary": "simulator", "settings": settings(sandbox, services="many")})
    assert (second.success, second.outputs["verdict"]) == (False, "error")
    (reason,) = junit_problems(second)
    assert reason.startswith("warren_load_services is 'many'")
    assert reason in second.summary
    assert "PASS" not in second.summary
    assert "Install Ansible" not in second.log
    assert job.artifacts[second.outputs["artifact"]].keys() == {"junit.xml", "report.md"}
    assert [path.name for path in job.workspace.iterdir()] == ["my objectives.yml"]


@pytest.mark.long
def test_a_missed_objective_fails_the_step(job, sandbox):
    inputs = {"binary": "simulator", "settings": settings(sandbox, warren_load_defects="slow-list=600")}
    (job.workspace / "my objectives.yml").write_text("- {id: scheduler-latency, disabled: true}\n")
    use = job.use(inputs)
    assert (use.success, use.outputs["verdict"]) == (False, "fail")
    assert "Warren load test: FAIL" in use.summary
    assert junit_problems(use)
    assert {"report.html", "logs/manager-1.log"} <= job.artifacts[use.outputs["artifact"]].keys()
    assert "`logs/manager-1.log`" in use.summary


@pytest.mark.long
def test_a_cancelled_run_is_cleaned_up_and_reported(job, sandbox):
    inputs = {"binary": "simulator", "settings": settings(sandbox, warren_load_latency_rate=0.2)}
    use = job.use(inputs, cancel=lambda log: "\nlatency " in log)
    assert (use.success, use.outputs["verdict"]) == (False, "error")
    assert "The step was cancelled" in use.summary
    assert "The cleanup failed" not in use.summary
    assert junit_problems(use)
    assert sandbox.processes() == {}


@pytest.mark.long
def test_a_comparison(job, sandbox):
    use = job.use({"base-binary": "simulator", "binary": "simulator", "settings": settings(sandbox, runs=2)})
    files = job.artifacts[use.outputs["artifact"]]
    summary = json.loads(files["summary.json"])
    assert [len(summary["runs"][side]) for side in ("base", "new")] == [2, 2]
    assert (use.success, use.outputs["verdict"]) == (summary["green"], summary["verdict"])
    assert bool(junit_problems(use)) != use.success
    assert "| API latency p50 |" in use.summary
    assert sum(name.endswith("/results.json") for name in files) == 4
