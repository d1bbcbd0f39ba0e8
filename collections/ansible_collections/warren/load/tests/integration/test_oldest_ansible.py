# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A load test on exactly the oldest ansible-core that meta/runtime.yml allows. Other tests get the newest patch."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

from ansible_collections.warren.load.tests.support.documented import REPOSITORY
from ansible_collections.warren.load.tests.support.plays import for_playbook
from ansible_collections.warren.load.tests.support.yaml_files import read_yaml

COLLECTION = Path(__file__).resolve().parents[2]


def install(venv: Path, version: str) -> None:
    """Make a virtual environment with this ansible-core."""
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", venv], check=True)
    pip = [sys.executable, "-m", "pip", "--python", str(venv / "bin/python"), "install", "--quiet", "--no-compile"]
    subprocess.run([*pip, f"ansible-core=={version}", "-r", COLLECTION / "requirements.txt"], check=True)


def play(venv: Path, playbook: str, variables: dict[str, object], *arguments: str) -> subprocess.CompletedProcess[str]:
    given = for_playbook(playbook, variables)
    return subprocess.run(
        [venv / "bin/ansible-playbook", f"playbooks/{playbook}.yml", "-e", json.dumps(given), *arguments],
        cwd=REPOSITORY,
        env=os.environ | {"ANSIBLE_CONFIG": str(REPOSITORY / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


def test_the_oldest_ansible_core_accepts_a_task_file_and_runs_a_load_test(sandbox, tmp_path: Path) -> None:
    (version,) = re.findall(r">=([\d.]+)", read_yaml(COLLECTION / "meta/runtime.yml")["requires_ansible"])
    venv = tmp_path / "venv"
    install(venv, version)
    variables = sandbox.variables | {"warren_load_clock_factor": 20, "services": 3, "replicas": 2}

    (tmp_path / "own.yml").write_text("- ping:\n")
    (tmp_path / "scenario.yml").write_text("steps: [{phase: create}, {id: own, tasks: own.yml}]\n")
    planned = play(venv, "scenario", variables | {"scenario_file": str(tmp_path / "scenario.yml")}, "--check")
    assert planned.returncode == 0, planned.stdout

    printed = play(venv, "load-small", variables).stdout
    # A busy machine may miss an objective, but nothing may break.
    assert re.search(r"^warren\.load verdict: (?!error)", printed, re.MULTILINE), printed
    results = (sandbox.results / "latest/results.json").read_text(encoding="utf-8")
    assert re.findall(r'"ansible_core": ?"(.*?)"', results) == [version]
