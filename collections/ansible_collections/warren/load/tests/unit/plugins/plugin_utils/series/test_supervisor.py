# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The process that supervises each run of a series."""

import io
import json
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.run import interruption
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import planning
from ansible_collections.warren.load.plugins.plugin_utils.series import inheritance, launch, supervisor
from ansible_collections.warren.load.tests.support.playbook_processes import Playbook

PLAYBOOK = """
- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.debug:
        msg: "received {{ lookup('env', 'HCLOUD_TOKEN') | length }} and {{ api_password | length }} characters"
    - ansible.builtin.pause: {seconds: 1}
    - ansible.builtin.fail: {msg: the last line}
"""


@pytest.fixture
def temporary():
    """A folder with a short path: Ansible creates a Unix socket in TMPDIR, and tmp_path can be too long for that."""
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        yield Path(name)


@pytest.mark.slow
def test_a_run_receives_secrets_and_no_file_holds_them(tmp_path, temporary, monkeypatch):
    log = tmp_path / "run.log"
    monkeypatch.setenv("TMPDIR", str(temporary))
    monkeypatch.setenv("HCLOUD_TOKEN", "s3cret-of-the-cloud")
    monkeypatch.setenv("ANSIBLE_STDOUT_CALLBACK", "default")
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    lines, leaks = [], set()

    def heard(_key, line):
        lines.append(line)
        if "received" in line:  # the run is in progress
            paths = [*tmp_path.rglob("*"), *temporary.rglob("*")]
            leaks.update(path.name for path in paths if path.is_file() and b"s3cret" in path.read_bytes())

    arguments = ["--inventory=localhost,", "--connection=local", "--extra-vars=api_password=overridden"]
    job = {"playbook": str(tmp_path / "play.yml"), "arguments": arguments, "log": str(log)}
    with monkeypatch.context() as patch:
        variables = Playbook(patch, inventory=[os.devnull]).seen("localhost")[0]
    job["inheritance"] = inheritance.of_parent(variables, {}, {}).encoded({"api_password": "s3cret-given"})
    with launch.Supervisors() as supervisors:
        supervisors.start("run", job | {"own_cluster": False, "collections": []})
        assert supervisors.wait(heard) == ("run", 2)
    assert (leaks, list(temporary.glob("warren-load-*"))) == (set(), [])
    for output in ("\n".join(lines), log.read_text()):
        assert "received 19 and 12 characters" in output
        assert "the last line" in output
        assert "failed=1" in output


def test_only_the_run_that_was_killed_is_cleaned_up(tmp_path, monkeypatch):
    played = {}

    def play(playbook, job, *_unused):
        played[playbook] = job["arguments"]
        if playbook == "load":
            planning.tell_supervisor("run-1")
        return 128 + signal.SIGKILL

    job = {"playbook": "load", "arguments": [], "log": str(tmp_path / "run.log"), "own_cluster": False}
    monkeypatch.setattr(os, "environ", dict(os.environ))
    monkeypatch.setattr(sys, "stdin", io.StringIO(json.dumps(job)))
    monkeypatch.setattr(supervisor, "_play", play)
    supervisor.main()
    assert played[supervisor.CLEANUP] == ["-eload_only_run=run-1"]
    assert [path.name for path in tmp_path.iterdir()] == ["run.log"]


@pytest.mark.slow
def test_a_run_is_killed_when_the_controller_closes_stdin(tmp_path):
    (tmp_path / "play.yml").write_text("- {hosts: localhost, gather_facts: false, tasks: [pause: {seconds: 10}]}")
    arguments = ["--inventory=localhost,", "--connection=local"]
    job = {"playbook": str(tmp_path / "play.yml"), "arguments": arguments, "log": str(tmp_path / "run.log")}
    with subprocess.Popen(
        [sys.executable, "-P", supervisor.__file__],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        env=os.environ | {"ANSIBLE_STDOUT_CALLBACK": "default"},
        text=True,
    ) as process:
        print(json.dumps(job | {"own_cluster": False}), file=process.stdin, flush=True)
        assert any("PLAY [localhost]" in line for line in process.stdout)
        process.stdin.close()
        assert process.wait(120) == 128 + signal.SIGKILL


def test_the_run_and_its_cleanup_each_read_all_variables_and_leave_no_temporary_file(monkeypatch):
    monkeypatch.setattr(os, "environ", dict(os.environ))
    job = {"inheritance": "x" * 200_000}
    with supervisor._private_folder(job):
        pipe = Path(os.environ[supervisor.PIPE_VARIABLE])
        assert [pipe.read_text() for _reader in range(3)] == [job["inheritance"]] * 3
        (left := Path(os.environ["ANSIBLE_LOCAL_TEMP"], "checked.json")).write_text("decrypted")
    assert not left.parent.exists()


def test_a_last_line_without_a_newline_is_relayed(tmp_path, monkeypatch):
    (python := tmp_path / "python").write_text("#!/bin/sh\nprintf 'first\\nlast words'; exit 3\n")
    python.chmod(0o755)
    monkeypatch.setattr(sys, "executable", str(python))
    lines = []
    assert supervisor._play("load", {"arguments": []}, lines.append, lambda: False) == 3
    assert lines == ["first", "last words"]


@pytest.mark.parametrize("has_stopped_nodes", [True, False])
def test_a_failed_run_is_cleaned_up_if_it_has_not_stopped_its_nodes(tmp_path, monkeypatch, has_stopped_nodes):
    played = []

    def play(playbook, *_unused):
        played.append(playbook)
        interruption.note_nodes_starting(Mock(state=Mock(id="run-1", left_running="")))
        if has_stopped_nodes:
            interruption.note_nodes_stopped()
        return 2

    job = {"playbook": "load", "arguments": [], "log": str(tmp_path / "run.log"), "own_cluster": True}
    monkeypatch.setattr(os, "environ", dict(os.environ))
    monkeypatch.setattr(sys, "stdin", io.StringIO(json.dumps(job)))
    monkeypatch.setattr(supervisor, "_play", play)
    assert supervisor.main() == 2
    assert played == (["load"] if has_stopped_nodes else ["load", supervisor.CLEANUP])
