# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a round's program in new namespaces, for as long as the controller waits for it."""

from __future__ import annotations

import contextlib
import json
import os
import select
import subprocess
import sys
import time
import typing as t
from pathlib import Path

from ...node.rounds import namespaces, work_folder
from ...node.state import state_folder
from ..engine.status import Lease, Status

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from .spec import SideResult, Spec

POLL_SECONDS = 0.25
STOP_SECONDS = 10.0  # how long the program may take to exit before it is killed
RECENT_SECONDS = 5.0  # a controller that has renewed the lease within this time will fetch the result
_CODE = f"import sys; sys.path[:] = sys.argv[1:]; from {__name__} import inside; inside()"


class RoundError(Exception):
    """The round failed for a reason that is not Warren's."""


def inside() -> None:
    from . import program  # Ansible still bundles a late import, and the module need not compile it

    program.main()


def run(spec: Spec, work_dir: Path, lock_file: str, deadline: float) -> dict[str, SideResult]:
    """Run a round, remove its files, and return each side's result. Raises RoundError, OSError or StateFolderError.

    If the controller no longer waits, also remove what it would have removed: ``work_dir`` and the lock.
    """
    state_folder.make(str(work_dir))
    work_folder.remove_earlier(work_dir)
    status, lease = Status(work_dir, "round"), Lease(work_dir, deadline)
    status.update(0, 0, "", "starting", now=True)
    try:
        return _supervise(spec, status, lease)
    finally:
        for side in spec["sides"]:
            state_folder.remove(side["folder"])
        while not (lease.ended() or _is_recent(work_dir / "lease")):
            time.sleep(POLL_SECONDS)
        if lease.ended():
            work_folder.leave(work_dir, lock_file)


def _supervise(spec: Spec, status: Status, lease: Lease) -> dict[str, SideResult]:
    last_plain_line = ""  # the last line that is not a JSON message, such as the end of a traceback
    with _running_program(spec) as process:
        for line in _lines(process, lease):
            if not line.startswith('{"'):
                last_plain_line = line.strip() or last_plain_line
            elif "sides" in (message := json.loads(line)):
                return message["sides"]
            elif "error" in message:
                raise RoundError(message["error"])
            else:
                status.update(0, 0, "", message["progress"], now=True)
    detail = f" ({last_plain_line})" if last_plain_line else ""
    raise RoundError(f"its process ended with exit code {process.returncode}{detail}")


@contextlib.contextmanager
def _running_program(spec: Spec) -> Iterator[subprocess.Popen[bytes]]:
    """Start the program. When the block ends, all processes of the round have exited."""
    needed_paths = [sys.executable, os.__file__, *sys.path]
    needed_paths += [path for side in spec["sides"] for path in (os.path.dirname(side["folder"]), side["binary"])]
    # AnsibleModule.run_command cannot stream.
    with subprocess.Popen(  # pylint: disable=ansible-bad-function
        [*namespaces.ENTER, sys.executable, "-B", "-c", _CODE, *filter(None, sys.path)],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        bufsize=0,
        env=namespaces.environment(needed_paths),
        start_new_session=True,  # the program raises the priority of its session
    ) as process:
        try:
            with t.cast("t.IO[bytes]", process.stdin) as stdin:
                with contextlib.suppress(BrokenPipeError):  # its output says why it has exited
                    stdin.write(f"{json.dumps(spec)}\n".encode())
                yield process
        finally:
            try:
                process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                process.kill()


def _lines(process: subprocess.Popen[bytes], lease: Lease) -> Iterator[str]:
    """Yield the lines of a process's output. Raises RoundError when the lease ends."""
    output_fd, unfinished = t.cast("t.IO[bytes]", process.stdout).fileno(), b""
    while not (reason := lease.ended()):
        if select.select([output_fd], [], [], POLL_SECONDS)[0]:
            if not (chunk := os.read(output_fd, 1 << 20)):
                return
            *lines, unfinished = (unfinished + chunk).split(b"\n")
            yield from (line.decode(errors="replace") for line in lines)
    raise RoundError(reason)


def _is_recent(lease_file: Path) -> bool:
    """Return whether the lease was just renewed. A missing file counts as renewed, a revoked lease does not."""
    try:
        return time.time() - lease_file.stat().st_mtime < RECENT_SECONDS
    except OSError:
        return not lease_file.is_symlink()
