# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands on a host whose login shell prints text of its own."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.loader import shell_loader

from ansible_collections.warren.load.plugins.plugin_utils.actions.framing import FramedAction, OutputFrame
from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION

PROFILES = {
    "silent": ":",
    "line": "echo Welcome",
    "no newline": "printf Welcome; printf Warning >&2",
    "json": "echo '{\"failed\": true}'",
    "not utf-8": r"printf '\377\376\n'",
    "farewell": "trap 'echo Goodbye; echo Farewell >&2' EXIT",
    "trace": "set -x",
}


class Action(FramedAction):
    """An action whose connection starts a local login shell that runs ``profile`` first."""

    def __init__(self, profile, *, terminal=False, become=""):
        def log_in(command, in_data=None, sudoable=True):
            merged = terminal and sudoable and not in_data
            done = subprocess.run(
                ["/bin/sh", "-c", f"{profile}\n{command}"],
                input=in_data or b"",
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT if merged else subprocess.PIPE,
                check=False,
            )
            if merged:
                return done.returncode, done.stdout.replace(b"\n", b"\r\n"), b"Shared connection closed.\r\n"
            return done.returncode, done.stdout, done.stderr

        def build(command, shell):
            return f"{become} {shell.executable} -c {shlex.quote(command)}"

        sudo = Mock(build_become_command=build) if become else None
        connection = Mock(exec_command=log_in, become=sudo, transport="ssh", _shell=shell_loader.get("sh"))
        super().__init__(Mock(), connection, Mock(executable="/bin/sh"), Mock(), Mock())

    def run(self, tmp=None, task_vars=None):
        raise NotImplementedError


@pytest.mark.parametrize("become", ["", "env"])
@pytest.mark.parametrize("profile", PROFILES.values(), ids=PROFILES)
def test_only_the_commands_own_output_is_returned(profile, become):
    action = Action(profile, become=become)
    reply = action._low_level_execute_command("printf '\\n one\\ntwo'; echo three >&2; exit 3")
    assert (reply["rc"], reply["stdout"], reply["stderr_lines"]) == (3, "\n one\ntwo", ["three"])
    assert action._low_level_execute_command("cat", in_data=b"piped")["stdout"] == "piped"
    reply = Action(profile, terminal=True, become=become)._low_level_execute_command("echo one; echo two >&2")
    assert (reply["rc"], reply["stdout_lines"], reply["stderr"]) == (0, ["one", "two"], "")


@pytest.mark.parametrize("profile", PROFILES.values(), ids=PROFILES)
def test_an_error_of_sudo_is_returned_without_the_greeting(profile):
    reply = Action(profile, become="sh -c 'echo refused >&2; exit 1'")._low_level_execute_command("true")
    assert (reply["rc"], reply["stderr"]) == (1, "refused\n")


def test_a_command_that_never_ran_is_no_success():
    reply = Action("echo This account is closed; exit 0")._low_level_execute_command("true")
    assert (reply["rc"], reply["stdout"]) == (1, "This account is closed\n")


def test_a_connection_error_has_no_marks():
    def lost(script):
        raise AnsibleConnectionFailure(f"Failed: {subprocess.getoutput(script)}\nConnection reset")

    with pytest.raises(AnsibleConnectionFailure, match=r"^Failed: Connection reset$"):
        OutputFrame().run(lost, "true")


@pytest.mark.parametrize("content", [b"", os.urandom(100_000)], ids=["empty", "random"])
def test_only_a_noisy_host_gets_files_without_sftp(tmp_path, content):
    (tmp_path / "here").write_bytes(content)
    for profile, uses_sftp in (("silent", True), ("line", False)):
        action = Action(PROFILES[profile])
        action._low_level_execute_command("true")
        action._transfer_file(str(tmp_path / "here"), str(tmp_path / "it's there"))
        assert action._connection.put_file.called is uses_sftp
    assert (tmp_path / "it's there").read_bytes() == content
    with pytest.raises(AnsibleError, match="missing/file cannot be written"):
        action._transfer_file(str(tmp_path / "here"), str(tmp_path / "missing/file"))


@pytest.mark.slow
def test_a_module_that_crashes_says_why(tmp_path):
    """Ansible's own message would come too late for a plugin that reads the result."""
    task = "{warren.load._framed: {module: ansible.builtin.ping, arguments: {data: crash}}, register: ping, "
    task += "failed_when: \"ping.msg != 'the module crashed (boom)'\"}"
    (tmp_path / "play.yml").write_text(f"- {{hosts: localhost, gather_facts: false, tasks: [{task}]}}")
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "play.yml"],
        cwd=tmp_path,
        env=os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(Path(COLLECTION).parents[2])},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
