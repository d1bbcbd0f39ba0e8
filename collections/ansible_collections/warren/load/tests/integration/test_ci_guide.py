# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps of docs/guide-ci.md, with the real Warren. The load is smaller, and its timings are not judged."""

import os
import shlex
import shutil
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
import yaml

from ansible_collections.warren.load.tests.support.documented import DOCS, REPOSITORY, adapted, block, command
from ansible_collections.warren.load.tests.support.github_job import Job

GUIDE = DOCS / "guide-ci.md"
WARREN = os.environ.get("WARREN_BINARY", "")
pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren"),
    pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("sudo"), reason="needs root and sudo"),
]


@pytest.fixture
def settings(sandbox):
    return {
        "warren_load_state_dir": sandbox.state,
        "warren_load_port_base": sandbox.port_base,
        "warren_load_objectives_file": Path(__file__).with_name("counts.yml"),
        "warren_load_latency_calls": 100,
        "warren_load_latency_seconds": 2,
        "services": 5,
    }


def build(workspace):
    (workspace / "bin").mkdir()
    shutil.copy(WARREN, workspace / "bin/warren")


def test_the_step_for_github(tmp_path, settings):
    job = Job(tmp_path / "job")
    build(job.workspace)
    (step,) = yaml.safe_load(block(GUIDE, "yaml"))
    use = job.use(step["with"] | {"settings": "\n".join(f"{name}={value}" for name, value in settings.items())})
    assert (use.success, use.outputs["verdict"]) == (True, "pass")
    assert "simulated" not in use.summary


def test_the_script_for_any_other_ci(tmp_path, settings, sandbox):
    checkout = tmp_path / "checkout"
    checkout.mkdir()
    build(checkout)
    (checkout / ".venv").symlink_to(sys.prefix)  # in place of `make setup`
    shutil.copy(REPOSITORY / "ansible.cfg", checkout)
    for name in ("collections", "inventories", "playbooks", "plugins"):
        shutil.copytree(REPOSITORY / name, checkout / name, symlinks=True, ignore=shutil.ignore_patterns("tests"))
    more = shlex.join(adapted([], **settings))
    script = block(GUIDE, "bash").replace("make setup\n", "").replace("=bin/warren", f"=bin/warren {more}")
    always = f"{shlex.join(command(GUIDE, 'cluster-down'))} {more}"
    subprocess.run(["bash", "-ec", script + always], cwd=checkout, stdin=subprocess.DEVNULL, check=True)
    assert "warren.load verdict: pass" in (checkout / "load-test.log").read_text(encoding="utf-8")
    assert ET.parse(checkout / "results/junit.xml").getroot().get("failures") == "0"
    assert sandbox.processes() == {}
