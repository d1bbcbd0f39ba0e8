# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Copy a file from a task's host to the controller, reading it as the user that the task runs as."""

from __future__ import annotations

import base64
import typing as t

from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.module_utils import untrusted

if t.TYPE_CHECKING:
    from pathlib import Path

    from ansible.plugins.action import ActionBase

MARK = "--warren.load--"
DEFAULT_MAX_BYTES = 256 * untrusted.MEGABYTE  # default maximum file size in bytes


def fetch(
    action: ActionBase, source: str, dest: Path, limit: int = DEFAULT_MAX_BYTES, task_vars: object = None
) -> None:
    """Copy a file of at most ``limit`` bytes from the host to ``dest``. Raises AnsibleError or OSError.

    Ansible's own transfer reads as the login user, who may be unable to read a file that a task wrote as root.

    ``task_vars`` is deprecated and ignored. If an older caller passes it in the position of ``limit``, the default
    limit applies.
    """
    limit = limit if isinstance(limit, int) else DEFAULT_MAX_BYTES
    connection = action._connection
    too_large = AnsibleError(f"{source} has more than {untrusted.megabytes(limit)}")
    if connection.become:
        try:
            dest.write_bytes(base64.b64decode(_pipe_through(action, source, limit + 1, "base64"), validate=True))
        except ValueError as error:
            raise AnsibleError(f"{source} arrived damaged") from error
    elif _pipe_through(action, source, limit + 1, "wc -c") == str(limit + 1):
        raise too_large
    else:
        connection.fetch_file(source, str(dest))
    if dest.stat().st_size > limit:
        dest.unlink()
        raise too_large


def _pipe_through(action: ActionBase, source: str, max_bytes: int, command: str) -> str:
    """Pipe the first ``max_bytes`` of the remote file through ``command``, and return the output without whitespace."""
    quoted = action._connection._shell.quote(source)
    readable = f"head -c 1 <{quoted} >/dev/null"  # check first, because the pipeline would hide a read error
    # sudo may require a terminal, which mixes errors and other messages into stdout, so delimit the output.
    result = action._low_level_execute_command(
        f"echo {MARK} && {readable} && head -c {max_bytes} <{quoted} | {command} && echo {MARK}"
    )
    parts = str(result.get("stdout") or "").split(MARK)
    if result.get("rc") or len(parts) != 3:
        reason = untrusted.sanitise_line(" ".join(f"{parts[-1]} {result.get('stderr') or ''}".split())[-200:])
        raise AnsibleError(f"{source} cannot be read ({reason or 'no reason was given'})")
    return "".join(parts[1].split())


# Deprecated aliases
LARGEST = DEFAULT_MAX_BYTES
