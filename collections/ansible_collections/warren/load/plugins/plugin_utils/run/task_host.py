# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the clock and transfer files on a task's host, on behalf of load/relay.py."""

from __future__ import annotations

import re
import shlex
import typing as t

from ansible.errors import AnsibleError

from ...module_utils.node.state.state_folder import FULL_MB
from ..actions.fetching import fetch
from ..actions.framing import failure_reason
from ..ansible_glue import ansible_compat

if t.TYPE_CHECKING:
    from pathlib import Path

    from ansible.plugins.action import ActionBase

READ_CLOCK = "import time; print('clock=%.6f' % time.time())"
# A module could not answer this, since Ansible may have to copy it to that disk.
IS_DISK_FULL = (
    "import os, sys; disk = os.statvfs(sys.argv[1]); "
    f"print(disk.f_blocks > 0 and disk.f_bavail * disk.f_frsize < {FULL_MB * 2**20} "
    "or disk.f_files > 0 and disk.f_favail == 0)"
)


class TaskHost:
    """Implements relay.GeneratorHost over an action plugin's connection. ``python`` is the host's interpreter."""

    def __init__(self, action: ActionBase, python: str) -> None:
        self._action, self._python = action, python
        # Try `date` first: it starts faster than Python, which gives tighter bounds on the clock offset.
        # Python is the fallback, because not every `date` prints fractions of a second.
        self._clock_commands = ["date +clock=%s.%N", shlex.join([python, "-S", "-c", READ_CLOCK])]

    def clock(self) -> float | None:
        if self._action._connection.transport == "local":
            return None
        while not (match := re.search(r"clock=(\d{1,12}\.\d{6})", self._run(self._clock_commands[0]))):
            if len(self._clock_commands) == 1:
                raise AnsibleError("neither date nor Python printed the time")
            del self._clock_commands[0]
        return float(match[1])

    def write(self, path: str, text: str) -> None:
        partial_path = shlex.quote(f"{path}.part")
        self._run(f"umask 077; printf %s {shlex.quote(text)} >{partial_path} && mv {partial_path} {shlex.quote(path)}")

    def put(self, source: Path, path: str) -> None:
        """Copy a file to the host through a temporary folder, because the task's user may not be the login user."""
        action = self._action
        folder = action._make_tmp_path()
        try:
            upload_path = action._connection._shell.join_path(folder, "arrived")
            action._transfer_file(str(source), upload_path)
            action._fixup_perms2((folder, upload_path), execute=False)
            parent = shlex.quote(path.rpartition("/")[0])
            self._run(f"umask 077; mkdir -p {parent} && cat {shlex.quote(upload_path)} >{shlex.quote(path)}")
        finally:
            action._remove_tmp_path(folder)

    def get(self, path: str, dest: Path, offset: int = 0) -> None:
        """Copy a file from the host. It may be a key, so ssh must not print it with -vvv."""
        with ansible_compat.unlogged_output(self._action):
            fetch(self._action, path, dest, offset=offset)

    def is_disk_full(self, path: str) -> bool:
        try:
            return self._run(shlex.join([self._python, "-S", "-c", IS_DISK_FULL, path])).strip() == "True"
        except AnsibleError:
            return False

    def _run(self, command: str) -> str:
        reply = self._action._low_level_execute_command(command)
        if reply.get("rc"):
            raise AnsibleError(failure_reason(reply))
        return str(reply.get("stdout") or "")
