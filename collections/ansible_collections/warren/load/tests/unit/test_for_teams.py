# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the repository holds for continuous integration and for teams fits the rest of it."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

COLLECTION = Path(__file__).resolve().parents[2]
ROOT = COLLECTION.parents[3]
WORKFLOWS = sorted((COLLECTION / "docs/workflows").glob("*.yml"))
LOAD_TESTS = [path for path in WORKFLOWS if path.name not in ("release.yml", "pull-request.yml")]


def read(path: Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8"))


def test_the_workflows_are_well_formed() -> None:
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", "vendor.github-workflows"]
    done = subprocess.run([*command, *map(str, WORKFLOWS)], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


@pytest.mark.parametrize("workflow", WORKFLOWS, ids=lambda path: path.name)
def test_a_workflow_trusts_nobody_with_more_than_it_must(workflow: Path) -> None:
    """Actions are pinned by commit, with their version beside it; rights are named; no text becomes a script."""
    used = re.findall(r"\buses: (.*)", workflow.read_text(encoding="utf-8"))
    assert [one for one in used if not re.fullmatch(r"[\w./-]+@[0-9a-f]{40}  # v\d+\.\d+\.\d+", one)] == []
    content = read(workflow)
    assert content["permissions"] in ({}, {"contents": "read"})
    for step in (step for job in content["jobs"].values() for step in job["steps"]):
        assert "${{" not in step.get("run", "")
        if "actions/checkout@" in step.get("uses", ""):
            assert step["with"]["persist-credentials"] is False


@pytest.mark.parametrize("workflow", LOAD_TESTS, ids=lambda path: path.name)
def test_a_workflow_names_what_there_is_and_always_cleans_up(workflow: Path) -> None:
    text = workflow.read_text(encoding="utf-8")
    named = set(re.findall(r"\b(?:playbooks|inventories|collections/ansible_collections)/[\w./-]+\w", text))
    assert "playbooks/load-small.yml" in named
    assert [name for name in named if not (ROOT / name).exists()] == []

    steps = read(workflow)["jobs"]["load-test"]["steps"]
    order = [step.get("name", step.get("uses")) for step in steps]
    assert [name for name in ("Create hosts", "Start Warren", "Load test", "Remove hosts") if name not in order] == []
    always = [step for step in steps if step.get("if") == "always()"]
    assert any("hosts-down.yml -e confirm=yes" in step.get("run", "") for step in always)
    kept = [step["with"]["path"] for step in always if "upload-artifact" in step.get("uses", "")]
    assert {"results/", "results/2*/profiles/", "results/junit.xml"} <= set(kept)
    assert any("load-small.yml" in step.get("run", "") and "-e profile=true" in step["run"] for step in steps)


def test_the_pull_request_workflow_compares_what_it_built() -> None:
    steps = read(COLLECTION / "docs/workflows/pull-request.yml")["jobs"]["compare"]["steps"]
    script = "\n".join(step.get("run", "") for step in steps)
    built = re.findall(r'go build -C (\w+) -o ("[^"]+")', script)
    assert built == re.findall(r'-e (\w+)_binary=("[^"]+")', script)
    assert [side for side, _path in built] == ["base", "new"]
    assert (ROOT / re.search(r"playbooks/\S+", script)[0]).is_file()


@pytest.mark.parametrize(
    ("verdicts", "runs", "code"),
    [(["pass"], 1, 0), (["fail", "pass"], 1, 1), (["error", "pass"], 1, 1), (["invalid", "pass"], 2, 0)],
)
def test_the_documented_step_repeats_an_invalid_run_alone(
    tmp_path: Path, verdicts: list[str], runs: int, code: int
) -> None:
    """With a double of ansible-playbook that ends with one verdict after another."""
    text = (COLLECTION / "docs/ci.md").read_text(encoding="utf-8")
    (step,) = yaml.safe_load(re.findall(r"```yaml\n(- name: Load test.*?)```", text, re.DOTALL)[0])
    double = tmp_path / ".venv/bin/ansible-playbook"
    double.parent.mkdir(parents=True)
    double.write_text(
        "#!/bin/sh\nread -r verdict < verdicts\nsed -i 1d verdicts\n"
        'echo "warren.load verdict: $verdict"\n[ "$verdict" = pass ] || exit 2\n'
    )
    double.chmod(0o755)
    (tmp_path / "verdicts").write_text("\n".join([*verdicts, ""]))
    done = subprocess.run(
        ["bash", "-eo", "pipefail", "-c", step["run"]], cwd=tmp_path, capture_output=True, check=False
    )
    assert (tmp_path / "verdicts").read_text().split() == verdicts[runs:]
    assert bool(done.returncode) == bool(code)


def test_an_execution_environment_can_be_made_of_its_definition(tmp_path: Path) -> None:
    pytest.importorskip("ansible_builder", reason="ansible-builder is not installed")
    context = tmp_path / "context"
    done = subprocess.run(
        [
            sys.executable,
            "-m",
            "ansible_builder",
            "create",
            "-f",
            str(ROOT / "execution-environment.yml"),
            "-c",
            str(context),
        ],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert (context / "_build/warren/meta/execution-environment.yml").is_file()

    # The base image has no Python, so the build must install one before its first step that runs Python.
    steps = next(context.glob("*file")).read_text(encoding="utf-8").splitlines()
    assert {'ARG PYPKG="python3"', 'ARG PYCMD="/usr/bin/python3"'} <= set(steps)
    run = [step for step in steps if step.startswith("RUN ")]
    assert run[0].startswith("RUN $PKGMGR install $PYPKG")


def test_the_execution_environment_has_the_required_collections() -> None:
    def bounds(entries: list[dict[str, str]]) -> dict[str, str]:
        return {entry["name"]: entry["version"] for entry in entries if "version" in entry}

    environment = read(ROOT / "execution-environment.yml")["dependencies"]["galaxy"]["collections"]
    required = bounds(read(ROOT / "requirements.yml")["collections"])
    assert bounds(environment) == required
    assert all(re.fullmatch(r">=[\d.]+", bound) for bound in required.values())


def test_the_three_clouds_pin_host_keys_and_name_the_same_tags() -> None:
    for provider, file in (("aws", "aws_ec2.yml"), ("hetzner", "hcloud.yml"), ("gcp", "gcp_compute.yml")):
        folder = ROOT / "inventories" / provider
        settings = read(folder / "group_vars/all.yml")
        assert settings["ansible_ssh_common_args"] == "{{ lookup('warren.load.host_keys') }}"
        assert "ansible_host_key_checking" not in settings
        config = read(folder / file)
        assert set(config["groups"]) == {"managers", "workers", "generators"}
        assert {"warren_load_node_address", "warren_load_host_id"} <= set(config["compose"])
        assert "warren-load-run" in (folder / file).read_text(encoding="utf-8")
