# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Bring a file from a task's host to the controller, read by the user that the task runs as."""

from __future__ import annotations

import base64
import typing as t

from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.module_utils import untrusted

if t.TYPE_CHECKING:
    from pathlib import Path

    from ansible.plugins.action import ActionBase

MARK = "--warren.load--"
LARGEST = 256 * untrusted.MEGABYTE  # bytes of a file


def fetch(action: ActionBase, source: str, dest: Path, limit: int = LARGEST, task_vars: object = None) -> None:
    """Copy one file of at most ``limit`` bytes. Raises AnsibleError, OSError.

    Ansible's own transfer reads as the user who logs in, who may not read what a task has written as root.
    ``task_vars`` is deprecated and ignored, also in the place of ``limit``.
    """
    limit = limit if isinstance(limit, int) else LARGEST
    connection = action._connection
    too_large = AnsibleError(f"{source} has more than {untrusted.megabytes(limit)}")
    if connection.become:
        try:
            dest.write_bytes(base64.b64decode(_piped(action, source, limit + 1, "base64"), validate=True))
        except ValueError as error:
            raise AnsibleError(f"{source} arrived damaged") from error
    elif _piped(action, source, limit + 1, "wc -c") == str(limit + 1):
        raise too_large
    else:
        connection.fetch_file(source, str(dest))
    if dest.stat().st_size > limit:
        dest.unlink()
        raise too_large


def _piped(action: ActionBase, source: str, most: int, command: str) -> str:
    """What the command prints for the first ``most`` bytes of the file, without white space."""
    quoted = action._connection._shell.quote(source)
    readable = f"head -c 1 <{quoted} >/dev/null"  # a pipe would hide that error
    # On a terminal, which sudo may ask for, errors and what else is said arrive on the same stream.
    done = action._low_level_execute_command(
        f"echo {MARK} && {readable} && head -c {most} <{quoted} | {command} && echo {MARK}"
    )
    parts = str(done.get("stdout") or "").split(MARK)
    if done.get("rc") or len(parts) != 3:
        said = untrusted.line(" ".join(f"{parts[-1]} {done.get('stderr') or ''}".split())[-200:])
        raise AnsibleError(f"{source} cannot be read ({said or 'no reason was given'})")
    return "".join(parts[1].split())
