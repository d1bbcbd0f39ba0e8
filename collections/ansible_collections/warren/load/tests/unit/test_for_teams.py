# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the repository holds for continuous integration and for teams fits the rest of it."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.warren.load.tests.support.documented import block
from ansible_collections.warren.load.tests.support.github_job import ACTION

COLLECTION = Path(__file__).resolve().parents[2]
ROOT = COLLECTION.parents[3]
GUIDE = COLLECTION / "docs/guide-ci.md"
WORKFLOWS = sorted((COLLECTION / "docs/workflows").glob("*.yml"))
LOAD_TESTS = [path for path in WORKFLOWS if path.name != "release.yml"]
OWN_WORKFLOW = ROOT / ".github/workflows/ci.yml"
ALL_WORKFLOWS = [*WORKFLOWS, OWN_WORKFLOW]
USES = f"OWNER/REPOSITORY/{ACTION}@COMMIT"


def read(path: Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("schema", "files"), [("workflows", ALL_WORKFLOWS), ("actions", [ROOT / ACTION / "action.yml"])]
)
def test_the_workflows_and_the_action_match_their_schemas(schema: str, files: list[Path]) -> None:
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", f"vendor.github-{schema}"]
    done = subprocess.run([*command, *map(str, files)], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


def actionlint(folder: Path, workflows: dict[str, str]) -> subprocess.CompletedProcess[str]:
    """Lints the workflows in a repository that holds the action: actionlint checks only a local action's interface."""
    program = os.environ.get("ACTIONLINT") or shutil.which("actionlint")
    if not program:
        pytest.skip("actionlint is not on PATH, and ACTIONLINT is not set")
    shutil.copytree(ROOT / ACTION, folder / ACTION)
    (folder / ".git").mkdir()
    (folder / ".github/workflows").mkdir()
    # GitHub has this runner, but actionlint 1.7.12 does not know it.
    (folder / ".github/actionlint.yaml").write_text("self-hosted-runner: {labels: [ubuntu-26.04]}\n", encoding="utf-8")
    for name, text in workflows.items():
        (folder / ".github/workflows" / name).write_text(text.replace(USES, f"./{ACTION}"), encoding="utf-8")
    return subprocess.run([program, "-no-color"], cwd=folder, capture_output=True, text=True, check=False)


def test_actionlint_accepts_the_examples(tmp_path: Path) -> None:
    workflows = {path.name: path.read_text(encoding="utf-8") for path in ALL_WORKFLOWS}
    steps = [*yaml.safe_load(block(GUIDE, "yaml")), {"shell": "bash", "run": block(GUIDE, "bash")}]
    job = {"runs-on": "ubuntu-26.04", "steps": steps}
    workflows["docs.yml"] = yaml.safe_dump({"on": "push", "jobs": {"docs": job}})
    done = actionlint(tmp_path, workflows)
    assert done.returncode == 0, done.stdout + done.stderr


def test_both_jobs_of_a_pull_request_get_the_repaired_defects() -> None:
    workflow = read(COLLECTION / "docs/workflows/pull-request.yml")
    steps = [step for job in workflow["jobs"].values() for step in job["steps"] if step.get("uses") == USES]
    assert "FIXED" in workflow["env"]
    assert [step["with"]["fixed"] for step in steps] == ["${{ env.FIXED }}"] * 2


def test_actionlint_knows_the_inputs_and_outputs_of_the_action(tmp_path: Path) -> None:
    text = (COLLECTION / "docs/workflows/linux-netns.yml").read_text(encoding="utf-8")
    done = actionlint(tmp_path, {"typos.yml": text.replace("binary:", "program:").replace(".verdict", ".result")})
    assert 'input "program" is not defined' in done.stdout
    assert 'property "result" is not defined' in done.stdout


def test_our_own_workflow_runs_ci_on_ubuntu_and_the_first_commands_of_the_readme_on_macos() -> None:
    jobs = read(OWN_WORKFLOW)["jobs"].values()
    commands = {job["runs-on"].split("-")[0]: [step["run"] for step in job["steps"] if "run" in step] for job in jobs}
    readme = re.findall(r"^    (make .*)", (ROOT / "README.md").read_text(encoding="utf-8"), re.MULTILINE)
    assert commands["ubuntu"][-1].endswith(" .ci/run")
    assert [command.removeprefix("env -u CI ") for command in commands["macos"]] == readme[:2]
    assert all("timeout-minutes" in job for job in jobs)


def test_the_docs_list_the_inputs_and_outputs_of_the_action() -> None:
    action = read(ROOT / ACTION / "action.yml")
    section = (COLLECTION / "docs/ci.md").read_text(encoding="utf-8").partition("## Example workflows")[0]
    names = re.findall(r"`([\w-]+)`", " ".join(re.findall(r"^\|(.*?)\|", section, re.MULTILINE)))
    assert names == [*action["inputs"], *action["outputs"]]


@pytest.mark.parametrize("path", [*ALL_WORKFLOWS, ROOT / ACTION / "action.yml"], ids=lambda path: path.name)
def test_actions_are_pinned_and_no_variable_or_secret_is_needed(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    used = set(re.findall(r"\buses: (.*)", text)) - {USES}
    assert [action for action in used if not re.fullmatch(r"[\w./-]+@[0-9a-f]{40}  # v\d+\.\d+\.\d+", action)] == []
    assert re.findall(r"\b(?:vars|secrets)\.\w+", text) == []


@pytest.mark.parametrize("workflow", ALL_WORKFLOWS, ids=lambda path: path.name)
def test_a_workflow_has_minimal_permissions_and_no_expression_in_a_script(workflow: Path) -> None:
    content = read(workflow)
    assert content["permissions"] in ({}, {"contents": "read"})
    for step in (step for job in content["jobs"].values() for step in job["steps"]):
        assert "${{" not in step.get("run", "")
        if "actions/checkout@" in step.get("uses", ""):
            assert step["with"]["persist-credentials"] is False


@pytest.mark.parametrize("workflow", ALL_WORKFLOWS, ids=lambda path: path.name)
def test_a_job_sets_up_our_python_before_it_needs_it(workflow: Path) -> None:
    """A runner has an older one on PATH, and our action leaves PATH alone."""
    wanted = (ROOT / ".python-version").read_text(encoding="utf-8").strip()
    for job in read(workflow)["jobs"].values():
        on_path: list[str] = []
        for step in job["steps"]:
            if step.get("uses", "").startswith("actions/setup-python@"):
                on_path = step["with"].get("python-version", wanted).split()
            if re.search(r"\bmake |\.venv/|\.ci/run", step.get("run", "")):
                assert wanted in on_path, step


@pytest.mark.parametrize("workflow", LOAD_TESTS, ids=lambda path: path.name)
def test_a_workflow_gives_the_action_the_binaries_of_an_earlier_job(workflow: Path) -> None:
    build, test, *_others = read(workflow)["jobs"].values()
    upload = build["steps"][-1]["with"]
    sides = [entry["side"] for entry in build["strategy"]["matrix"]["include"]] if "strategy" in build else [""]
    downloads = [step["with"] for step in test["steps"] if "download-artifact" in step.get("uses", "")]
    assert test["needs"] == "build"
    assert [download["name"] for download in downloads] == [
        upload["name"].replace("${{ matrix.side }}", side) for side in sides
    ]

    (inputs,) = (step["with"] for step in test["steps"] if step.get("uses") == USES)
    binaries = [inputs[name] for name in ("base-binary", "binary") if name in inputs]
    assert binaries == [f"{download['path']}/{Path(upload['path']).name}" for download in downloads]
    assert (ROOT / f"playbooks/{inputs.get('playbook', 'ab')}.yml").is_file()
    assert (ROOT / "inventories" / inputs.get("inventory", "sandbox")).is_dir()


def test_navigator_is_told_to_use_the_image_that_was_just_built() -> None:
    for path in (COLLECTION / "docs/ci.md", ROOT / "execution-environment.yml"):
        (command,) = re.findall(r"ansible-navigator run .*", path.read_text(encoding="utf-8"))
        assert "--pull-policy missing" in command


@pytest.mark.parametrize(
    ("verdicts", "runs", "code"),
    [(["pass"], 1, 0), (["fail", "pass"], 1, 1), (["error", "pass"], 1, 1), (["invalid", "pass"], 2, 0)],
)
def test_the_documented_step_repeats_an_invalid_run_alone(
    tmp_path: Path, verdicts: list[str], runs: int, code: int
) -> None:
    """With a double of ansible-playbook that ends with one verdict after another."""
    script = 'make() { :; }; sudo() { env "$@"; }\n' + block(GUIDE, "bash")
    double = tmp_path / ".venv/bin/ansible-playbook"
    double.parent.mkdir(parents=True)
    double.write_text(
        "#!/bin/sh\nread -r verdict < verdicts\nsed 1d verdicts > rest\nmv rest verdicts\n"
        'echo "warren.load verdict: $verdict"\n[ "$verdict" = pass ] || exit 2\n'
    )
    double.chmod(0o755)
    (tmp_path / "verdicts").write_text("\n".join([*verdicts, ""]))
    done = subprocess.run(["bash", "-eo", "pipefail", "-c", script], cwd=tmp_path, capture_output=True, check=False)
    assert (tmp_path / "verdicts").read_text().split() == verdicts[runs:]
    assert bool(done.returncode) == bool(code)


@pytest.mark.slow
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
