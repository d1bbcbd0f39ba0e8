# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Separate the output of a command from whatever else its host prints.

A login shell may print a greeting or a farewell, and ssh and sudo add messages of their own. So each command prints a
random mark before and after its output, and everything outside that frame is dropped.

Every command on a host must be framed. Action plugins inherit that from FramedAction. A task that needs one of
Ansible's own modules on a cluster's host calls it through the action `_framed`.
"""

from __future__ import annotations

import re
import secrets
import shlex
import typing as t
from pathlib import Path

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils.text import untrusted
from ..ansible_glue.ansible_compat import shell_executable, with_crash_message
from ..settings.follow_up import remember_cluster
from .launching import LaunchingAction
from .routes import route, writes_state

if t.TYPE_CHECKING:
    from collections.abc import Callable

Result = dict[str, t.Any]
Reply = dict[str, t.Any]
"""A command's ``rc``, ``stdout`` and ``stderr``, in the form in which Ansible returns them."""


class OutputFrame:
    """The marks around the output of one command."""

    def __init__(self) -> None:
        self._id = secrets.token_hex(8)
        self.had_noise = False
        """Whether the host printed anything to stdout outside the frame."""

    def around(self, command: str) -> str:
        """Return a shell script that runs ``command`` in the frame, and exits with the command's exit code."""
        # The quotes keep the marks out of the script's own text, which a shell with `set -x` prints.
        begin, end = (f'echo {self._id}-"{word}"; echo {self._id}-"{word}" >&2' for word in ("begin", "end"))
        # The braces keep `sudo -i` from expanding the variable too early.
        return f"{begin}; ( {command} ); code=$?; {end}; exit ${{code}}"

    def run(self, execute: Callable[[str], Reply], command: str) -> Reply:
        """Run ``command`` through ``execute``, and return only the command's own output.

        If the frame is missing or cut off, the exit code is never 0.
        """
        try:
            reply = dict(execute(self.around(command)))
        except AnsibleConnectionFailure as error:
            if self._id not in str(error):
                raise
            raise type(error)(re.sub(rf"{self._id}-(begin|end)\s*", "", str(error))) from None
        stdout = str(reply.get("stdout") or "")
        self.had_noise = not (stdout.startswith(self._id) and stdout.rstrip().endswith(f"{self._id}-end"))
        stderr = str(reply.get("stderr") or "")
        stdout, is_whole = self._unframe(stdout)
        # On a terminal, the command's stderr is part of stdout, and stderr holds only the messages of ssh.
        stderr = "" if is_whole and self._id not in stderr else self._unframe(stderr)[0]
        return reply | {
            "rc": reply.get("rc") or int(not is_whole),
            "stdout": stdout,
            "stdout_lines": stdout.splitlines(),
            "stderr": stderr,
            "stderr_lines": stderr.splitlines(),
        }

    def _unframe(self, text: str) -> tuple[str, bool]:
        """Return the text in the innermost frame, and whether that frame is whole. A terminal shows each mark twice."""
        head, end, _rest = text.partition(f"{self._id}-end")
        _noise, begin, content = head.rpartition(f"{self._id}-begin")
        return (content.partition("\n")[2] if begin else content), bool(begin and end)


class FramedAction(LaunchingAction):
    """Base class for action plugins whose commands are all framed.

    That includes the commands with which Ansible finds Python, creates a temporary folder and runs a module.
    """

    _host_is_noisy = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        remember_cluster(task_vars or {}, self._templar, self._loader)
        return dict(super().run(tmp, task_vars))

    def _execute_module(
        self, module_name: str | None = None, module_args: dict[str, t.Any] | None = None, **options: t.Any
    ) -> dict[str, t.Any]:
        module, arguments = module_name or self._task.action, self._task.args if module_args is None else module_args
        self._writes_state = writes_state(module, arguments)
        return with_crash_message(super()._execute_module(*route(module, arguments), **options))

    def _low_level_execute_command(self, cmd: str, sudoable: bool = True, **options: t.Any) -> Reply:
        frame, execute = OutputFrame(), super()._low_level_execute_command
        if sudoable:  # an upload is not, and may have a module as its input too
            cmd = self.named(cmd, options.get("in_data"))
        with shell_executable(self) as default:
            executable = options.pop("executable", None) or default
            if sudoable and self._connection.become:
                # Frame sudo too: its error must be told from the greeting, and its prompt must start on a new line.
                script = frame.around('"$@"')
                executable = f"{executable} -c {shlex.quote(script)} sh {executable}"
            try:
                return frame.run(lambda script: execute(script, sudoable, executable=executable, **options), cmd)
            finally:
                self._host_is_noisy |= frame.had_noise

    def _transfer_file(self, local_path: str, remote_path: str, *args: t.Any, **options: t.Any) -> str:
        """Upload a file. If the login shell prints anything, use a command, because sftp and scp would fail."""
        if not self._host_is_noisy:
            return str(super()._transfer_file(local_path, remote_path, *args, **options))
        content = Path(local_path).read_bytes()
        command = f"{'cat' if content else ':'} >{self._connection._shell.quote(remote_path)}"
        reply = self._low_level_execute_command(command, sudoable=False, in_data=content)
        if reply["rc"]:
            raise AnsibleError(f"{remote_path} cannot be written ({failure_reason(reply)})")
        return remote_path


def failure_reason(reply: Reply) -> str:
    """Return the end of what a failed command printed, on one line."""
    output = " ".join(f"{reply.get('stdout') or ''} {reply.get('stderr') or ''}".split())
    return untrusted.sanitise_line(output[-200:]) or f"a command ended with exit code {reply.get('rc')}"
