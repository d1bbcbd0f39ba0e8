# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The composite action, in the cases that need no playbook."""

import hashlib
import importlib
import json
import re
import shlex
import shutil
import sys
import xml.etree.ElementTree as ET
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.tests.support.documented import REPOSITORY
from ansible_collections.warren.load.tests.support.github_job import Job

pytestmark = pytest.mark.slow

# Records each call. Tests tell it what to do through FAKE, a JSON object with an entry for each playbook.
FAKE_ANSIBLE = """
import json, os, pathlib, sys, time
playbook = pathlib.Path(sys.argv[1]).stem if sys.argv[0].endswith("playbook") else "inventory"
variables = {}
for argument in sys.argv:
    if argument.startswith("--extra-vars={"):
        variables |= json.loads(argument.partition("=")[2])
with open("calls", "a") as calls:
    print(json.dumps([playbook, variables]), file=calls)
todo = json.loads(os.environ["FAKE"]).get(playbook, {})
time.sleep(todo.get("sleep", 0))
if "judgement" in todo:
    run = pathlib.Path(variables["warren_load_results_dir"], "run")
    run.mkdir(parents=True)
    run.with_name("latest").symlink_to("run")
    (run / "results.json").write_text(json.dumps(todo))
    (run / "report.md").write_text("the report")
    (run / "junit.xml").write_text("<testsuites/>")
print(todo.get("output", "{}"))
sys.exit(todo.get("code", 0))
"""
FAKE_SUDO = """#!/bin/sh
while [ "${1#-}" != "$1" ]; do shift; done
echo "${1##*/}" >>as-root
exec "$@"
"""
PASS = {"judgement": {"verdict": "pass", "green": True}}


@pytest.fixture
def job(tmp_path):
    return Job(tmp_path)


def use_with_fake(job, inputs, **playbooks):
    """Returns the result, and the variables of each playbook that ran."""
    venv = job.temp / f"warren-load-venv-{hashlib.sha256(bytes(REPOSITORY)).hexdigest()[:8]}"
    (venv / "bin").mkdir(parents=True)
    (venv / "ready").touch()
    for name in ("ansible-playbook", "ansible-inventory"):
        (venv / name).write_text(FAKE_ANSIBLE)
        (venv / "bin" / name).write_text(f'#!/bin/sh\nexec {shlex.join([sys.executable, str(venv / name)])} "$@"\n')
        (venv / "bin" / name).chmod(0o755)
    job.environment["FAKE"] = json.dumps({name.replace("_", "-"): todo for name, todo in playbooks.items()})
    use = job.use({"binary": "simulator", "inventory": "lima"} | inputs)
    return use, dict(map(json.loads, (job.workspace / "calls").read_text().splitlines()))


def assert_error(job, use, reason):
    assert (use.success, use.outputs["verdict"]) == (False, "error")
    assert reason in use.summary
    assert reason in ET.parse(use.outputs["junit"]).find(".//error").get("message")
    assert {"junit.xml", "report.md"} <= job.artifacts[use.outputs["artifact"]].keys()
    assert "Traceback" not in use.log


@pytest.mark.parametrize(
    ("inputs", "reason"),
    [
        ({"binary": ""}, "The input binary is empty"),
        ({"binary": "", "base-binary": "simulator", "inventory": "."}, "The input binary is empty"),
        ({"binary": "."}, "The input binary is '.', which is not a file"),
        ({"binary": "it's $HOME <b> ```"}, 'The input binary is "it\'s $HOME <b> ```", which is not a file'),
        ({"base-binary": "old/warren-{arch}"}, "The input base-binary is 'old/warren-{arch}', which is not a file"),
        ({"playbook": "hosts-down"}, "The input playbook is 'hosts-down': give the path of a load test, or one of"),
        ({"playbook": 'a/b:"c'}, "load-medium"),
        ({"playbook": "qualify", "base-binary": "simulator"}, "The playbook qualify tests one binary"),
        ({"timeout-minutes": "1h"}, "The input timeout-minutes is '1h'"),
        ({"worker-kind": "true"}, "The input worker-kind is 'true': give real or hollow."),
        ({"inventory": "nets"}, "The input inventory is 'nets'"),
        ({"settings": "services=5\n-e replicas=2"}, "Line 2 of the input settings is invalid"),
        ({"settings": "services: 5"}, "Line 1 of the input settings is invalid"),
        ({"settings": "warren_load_results_dir=out"}, "use the output results instead"),
    ],
)
def test_bad_input_is_reported_before_anything_is_installed(job, inputs, reason):
    assert_error(job, job.use({"binary": "simulator"} | inputs), reason)
    assert list(job.temp.glob("*venv*")) == []


def test_a_failed_installation_is_reported(job):
    job.environment |= {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(job.workspace)}
    assert_error(job, job.use({"binary": "simulator"}), "Ansible could not be installed")


@pytest.mark.parametrize(("verdict", "green"), [("pass", True), ("inconclusive", True), ("not judged", False)])
def test_hosts_are_created_and_removed_whatever_the_verdict(job, verdict, green):
    binary = job.workspace / "my bin/warren-arm64"
    binary.parent.mkdir()
    binary.touch(0o644)
    inputs = {"binary": "my bin/warren-{arch}", "settings": "# size\nworkers=1\n\nhold = 1h 30m\n"}
    run = {"judgement": {"verdict": verdict, "green": green}, "code": 0 if green else 2}
    use, calls = use_with_fake(job, inputs, load_small=run)
    assert (use.success, use.outputs["verdict"]) == (green, verdict)
    assert use.summary.startswith("the report")
    assert list(calls) == ["inventory", "hosts-up", "load-small", "hosts-down"]
    assert calls["hosts-up"]["workers"] == "1"
    assert calls["load-small"] == {
        "hold": "1h 30m",
        "_load_hosts_created": "true",
        "warren_load_binary": "my bin/warren-{arch}",
        "warren_load_results_dir": str(Path(use.outputs["results"]).parent),
    }
    assert binary.stat().st_mode & 0o100


def test_existing_hosts_are_kept(job):
    hosts = {"output": json.dumps({"managers": {"hosts": ["warren-manager-1"]}})}
    use, calls = use_with_fake(job, {}, inventory=hosts, load_small=PASS)
    assert use.success
    assert list(calls) == ["inventory", "load-small"]


def test_partly_created_hosts_are_removed(job):
    use, calls = use_with_fake(job, {}, hosts_up={"code": 2, "output": "progress\nFAILED no memory\nPLAY RECAP\nok=1"})
    assert_error(job, use, "no memory")
    assert "progress" not in use.summary
    assert "ok=1" not in use.summary
    assert list(calls) == ["inventory", "hosts-up", "hosts-down"]


def test_a_failed_cleanup_fails_the_step_and_keeps_the_verdict(job):
    use, _calls = use_with_fake(job, {}, load_small=PASS, hosts_down={"code": 2, "output": "a VM is left"})
    assert (use.success, use.outputs["verdict"]) == (False, "pass")
    assert "a VM is left" in use.summary
    assert "the report" in use.summary


@pytest.mark.parametrize(
    ("run", "reason"), [({}, "ended without a verdict"), (PASS | {"code": 2, "output": "a late error"}, "a late error")]
)
def test_a_pass_needs_both_results_and_exit_code_0(job, run, reason):
    assert_error(job, use_with_fake(job, {}, load_small=run)[0], reason)


@pytest.mark.parametrize(
    ("inputs", "as_root"),
    [
        ({"inventory": "sandbox", "binary": "warren"}, ["ansible-playbook", "chown"]),
        ({"inventory": "netns"}, ["ansible-inventory", *["ansible-playbook"] * 3, "chown"]),
        ({"inventory": "sandbox"}, []),
        ({"inventory": "lima", "binary": "warren"}, []),  # Lima refuses to run as root
    ],
)
def test_sudo_is_used_only_where_root_is_needed(job, tmp_path, inputs, as_root):
    # Python imports sitecustomize at startup, so the action sees an ordinary user even if root runs the tests.
    (tmp_path / "sitecustomize.py").write_text("import os; os.geteuid = lambda: 1001")
    (tmp_path / "sudo").write_text(FAKE_SUDO)
    (tmp_path / "sudo").chmod(0o755)
    job.environment |= {"PATH": f"{tmp_path}:{job.environment['PATH']}", "PYTHONPATH": str(tmp_path)}
    (job.workspace / "warren").touch()
    (job.workspace / "as-root").touch()
    assert use_with_fake(job, inputs, load_small=PASS)[0].success
    assert [name for name in (job.workspace / "as-root").read_text().split() if name != "true"] == as_root


RUNTIME = {"containerd", "ctr", "runc", "ip", "nsenter"}
REAL = {"inventory": "sandbox", "binary": "warren", "worker-kind": "real"}
QUALIFY = REAL | {"worker-kind": "", "playbook": "qualify"}


def runner_without(job, folder, missing, apt="exit 0"):
    """Gives the job a PATH of its own, with an apt-get that only records its arguments, and an ordinary user."""
    tools = folder / "tools"
    tools.mkdir()
    scripts = dict.fromkeys(RUNTIME, "#!/bin/sh\n") | {"apt-get": f'#!/bin/sh\necho "$@" >>apt-calls\n{apt}\n'}
    for name, script in (scripts | {"sudo": FAKE_SUDO}).items():
        if name not in missing:
            (tools / name).write_text(script)
            (tools / name).chmod(0o755)
    for name in ("bash", "sh", "env", "true", "chown"):
        (tools / name).symlink_to(shutil.which(name))
    (folder / "sitecustomize.py").write_text("import os; os.geteuid = lambda: 1001")
    job.environment |= {"PATH": str(tools), "PYTHONPATH": str(folder)}
    for name in ("warren", "apt-calls", "calls"):
        (job.workspace / name).touch()
    (job.workspace / "real.yml").write_text("# warren_load_worker_kind: hollow\nwarren_load_worker_kind: 'real'\n")


@pytest.mark.parametrize(
    ("inputs", "missing", "packages"),
    [
        (REAL, set(), []),  # GitHub's runners, where Docker brings containerd and runc
        (REAL, {"ip"}, ["iproute2"]),
        (REAL, {"containerd", "ctr"}, ["containerd"]),
        (REAL | {"inventory": "netns"}, RUNTIME, ["containerd", "runc", "iproute2", "util-linux"]),
        (REAL | {"worker-kind": "", "settings": "warren_load_worker_kind = real"}, {"runc"}, ["runc"]),
        (REAL | {"worker-kind": "", "settings": "@real.yml"}, {"runc"}, ["runc"]),
        (REAL | {"worker-kind": "hollow", "settings": "@real.yml"}, RUNTIME, []),
        (REAL | {"worker-kind": ""}, RUNTIME, []),
        (REAL | {"binary": "simulator"}, RUNTIME, []),
        (QUALIFY, {"runc"}, ["runc"]),
        (QUALIFY | {"settings": "part=load,hybrid"}, {"runc"}, ["runc"]),
        (QUALIFY | {"settings": "part=load,worker-loss,records"}, RUNTIME, []),
        (QUALIFY | {"settings": "part=orphans"}, {"runc"}, ["runc"]),
        (QUALIFY | {"worker-kind": "hollow"}, RUNTIME, []),
        (REAL | {"inventory": "lima"}, RUNTIME, []),
    ],
)
def test_real_workers_get_only_the_missing_programs(job, tmp_path, inputs, missing, packages):
    runner_without(job, tmp_path, missing)
    use, calls = use_with_fake(job, inputs, load_small=PASS, qualify=PASS)
    assert use.success
    if inputs["worker-kind"]:
        assert calls[inputs.get("playbook", "load-small")]["warren_load_worker_kind"] == inputs["worker-kind"]
    apt = [line.split() for line in (job.workspace / "apt-calls").read_text().splitlines()]
    words = [[word for word in call if not word.startswith("-")] for call in apt]
    assert words == ([["update"], ["install", *packages]] if packages else [])
    assert all("--no-remove" in call for call in apt[1:])


@pytest.mark.parametrize(
    ("missing", "reason"),
    [({"runc"}, "Real workers need runc, which apt-get could not add"), ({"runc", "apt-get"}, "has no apt-get")],
)
def test_programs_that_cannot_be_added_stop_the_action(job, tmp_path, missing, reason):
    runner_without(
        job, tmp_path, missing, apt="echo 'E: Packages need to be removed but remove is disabled.'; exit 100"
    )
    use, calls = use_with_fake(job, REAL)
    assert_error(job, use, reason)
    assert calls == {}


@pytest.mark.parametrize(("settings", "scale"), [("", "medium"), ("scale=small", "small")])
def test_lima_vms_are_sized_for_the_playbook(job, settings, scale):
    assert use_with_fake(job, {"playbook": "load-medium", "settings": settings})[1]["hosts-up"]["scale"] == scale


def test_a_sudo_that_refuses_the_signal_is_stopped_as_root(monkeypatch):
    def refuse(_signal):
        raise PermissionError

    monkeypatch.syspath_prepend(REPOSITORY / ".github/actions/load-test")
    commands, ran = importlib.import_module("commands"), []
    monkeypatch.setattr(commands.subprocess, "run", lambda command, check: ran.append(command))
    commands._terminate(SimpleNamespace(pid=42, send_signal=refuse))
    assert ran == [["sudo", "-n", "kill", "-TERM", "42"]]


def test_the_time_limit_stops_the_run_and_still_cleans_up(job):
    use, calls = use_with_fake(job, {"timeout-minutes": "0.1"}, load_small={"sleep": 600})
    assert_error(job, use, "was stopped after 0.1 minutes")
    assert "hosts-down" in calls


def test_the_options_of_a_comparison_do_not_stop_the_other_playbooks(job):
    _use, calls = use_with_fake(job, {"base-binary": "simulator", "settings": "runs=2"})
    assert calls["hosts-up"]["load_series"] == calls["hosts-down"]["load_series"] == "ab"


def test_qualify_gets_the_binary_and_the_fixed_defects(job):
    _use, calls = use_with_fake(job, {"playbook": "qualify", "fixed": "records"})
    assert (calls["qualify"]["warren_load_binary"], calls["qualify"]["warren_load_fixed"]) == ("simulator", "records")


@pytest.mark.parametrize("name", ["python3", f"python3.{sys.version_info.minor}"])
def test_setup_python_is_used_only_if_the_runner_s_python_is_too_old(job, tmp_path, name):
    job.python = "/no/such/python"
    (programs := tmp_path / "runner bin").mkdir()
    for program in ("bash", "sh", "dirname"):
        (programs / program).symlink_to(shutil.which(program))
    (programs / "python3").symlink_to(shutil.which("false"))
    job.environment["PATH"] = str(programs)
    assert "/no/such/python" in job.use({"binary": ""}).log
    (programs / name).unlink(missing_ok=True)
    (programs / name).symlink_to(sys.executable)
    assert_error(job, job.use({"binary": ""}), "The input binary is empty")


def test_a_folder_that_cannot_be_written_gives_an_error_and_no_traceback(job):
    job.enter = ["sh", "-c", 'RUNNER_TEMP=/dev/full/temp exec "$@"', "sh"]
    use = job.use({"binary": "simulator"})
    assert (use.success, use.outputs["verdict"]) == (False, "error")
    assert use.log.startswith("::error title=Warren load test::")


def test_the_fixed_defects_are_passed_on(job):
    _use, calls = use_with_fake(job, {"binary": "simulator", "fixed": "placement,\nrecords"}, load_small=PASS)
    assert calls["load-small"]["warren_load_fixed"] == "placement,records"


def obeyed(log):
    """The commands that GitHub's runner would obey, as in its ActionCommandManager."""
    token = None
    for line in re.split("[\r\n]", log):
        if not (
            command := re.match(r"\s*::([\w-]+)(?: .*?)?::(.*)", line) or re.search(r"##\[([\w-]+).*?\](.*)", line)
        ):
            continue
        if token:
            token = None if command[1] == token else token
        elif command[1] == "stop-commands":
            token = command[2]
        else:
            yield line
    assert token is None


@pytest.mark.parametrize("playbook", ["hosts_up", "load_small", "hosts_down"])
def test_a_playbook_s_output_commands_neither_the_runner_nor_a_junit_reader(job, playbook):
    text = "  ::notice::forged\rsaid ##[warning]forged\n[[ATTACH\x00MENT|/forged]]"
    use, _calls = use_with_fake(job, {}, **{playbook: {"output": text, "code": 2}})
    assert "::notice::forged" in use.log
    commands = list(obeyed(use.log))
    assert [line for line in commands if "forged" in line] == []
    assert commands[-1].startswith("::error title=Warren load test::The verdict is error")
    assert commands.count("::endgroup::") == 2
    assert "[[ATTACHMENT|" not in Path(use.outputs["junit"]).read_text(encoding="utf-8")


def test_shortening_paths_does_not_end_a_code_block_of_the_summary(job):
    use, _calls = use_with_fake(job, {}, load_small={"output": f"``{REPOSITORY}/`\n# forged", "code": 2})
    assert use.summary.splitlines().count("```") == 1
