# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll a module in the background: with one shell command, or through its files if it runs on this machine."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import re
import time
import typing as t
from pathlib import Path

from ...module_utils.generator.engine.status import URGENT
from ...module_utils.node.system.process_table import can_signal
from ...module_utils.text import untrusted

if t.TYPE_CHECKING:
    from collections.abc import Callable


POLL = 1.0  # seconds for which a poll waits for the result
LOOKS, LOCAL_LOOKS = 5, 20  # how often it looks meanwhile, on a host and on this machine
PATIENCE = 3  # a poll of a host, which is an SSH session, waits this many times as long if the module needs nothing
MAX_STATUS_BYTES = 65536  # maximum number of bytes to read from status.json
MARK = "--warren.load--"


@dataclasses.dataclass(frozen=True)
class Poll:
    """The result of polling a host once."""

    status: dict[str, object]
    result: dict[str, object] | None
    """The module's result, or None while the module is still running."""
    raw: str
    alive: bool | None
    """Whether the engine's process exists, or None if the engine has not reported its pid."""


def poll_command(
    quote: Callable[[str], str], work_dir: str, results_file: str, pid: int | None, *, patient: bool = False
) -> str:
    """Return a shell command that renews the lease and waits. It prints the status, the result and ``pid``'s state."""
    alive_check = f"kill -0 {pid} 2>/dev/null && echo yes || echo no" if pid else "echo unknown"
    looks, urgent = ". " * LOOKS * (PATIENCE if patient else 1), quote(f"{work_dir}/{URGENT}")
    return (
        f"touch {quote(work_dir + '/lease')} 2>/dev/null; "
        f"for look in {looks}; do test -s {quote(results_file)} || test -e {urgent} "
        f"|| sleep {POLL / LOOKS} 2>/dev/null; done; rm -f {urgent} 2>/dev/null; "
        f"head -c {MAX_STATUS_BYTES} {quote(work_dir + '/status.json')} 2>/dev/null; "
        f"echo; echo {MARK}; head -c {untrusted.MAX_REPLY_BYTES} {quote(results_file)} 2>/dev/null; "
        f"echo; echo {MARK}; {alive_check}"
    )


def parse_poll(stdout: str) -> Poll | None:
    """Parse the output of poll_command(). Return None if the output is incomplete."""
    parts = re.split(rf"^{MARK}\s*$", stdout, flags=re.MULTILINE)
    if len(parts) != 3:
        return None
    return _poll_of(parts[0], parts[1].strip(), {"yes": True, "no": False}.get(parts[2].strip()))


def poll_here(work_dir: str, results_file: str, pid: int | None) -> Poll:
    """Do what poll_command() does, for a module that runs on this machine as this user."""
    with contextlib.suppress(OSError):
        Path(work_dir, "lease").touch()
    for _look in range(LOCAL_LOOKS):
        with contextlib.suppress(OSError):
            if os.path.getsize(results_file):
                break
        time.sleep(POLL / LOCAL_LOOKS)
    status = _head(f"{work_dir}/status.json", MAX_STATUS_BYTES)
    return _poll_of(status, _head(results_file, untrusted.MAX_REPLY_BYTES).strip(), can_signal(pid) if pid else None)


def _poll_of(status: str, raw: str, alive: bool | None) -> Poll:
    return Poll(_parse_json_object(status), _parse_json_object(raw) or None, raw, alive)


def _head(path: str, size: int) -> str:
    try:
        with open(path, "rb") as file:
            return file.read(min(size, os.fstat(file.fileno()).st_size)).decode(errors="replace")
    except OSError:
        return ""


def _parse_json_object(text: str) -> dict[str, object]:
    try:
        parsed = json.loads(text)
    except ValueError:
        return {}
    return parsed if isinstance(parsed, dict) else {}
