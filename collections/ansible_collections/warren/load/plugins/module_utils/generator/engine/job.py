# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Continues a module in the background, where the controller polls it.

Ansible's own `async` would take five more SSH sessions, and send a second module.
"""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import typing as t
from pathlib import Path

from ...files import replacing
from ...node.state import state_folder

if t.TYPE_CHECKING:
    from importlib.machinery import ModuleSpec

JOBS = "~/.ansible_async"  # results go here if they can, so that a full state folder cannot lose them
CRASHED, TIMED_OUT = "_crashed", "_timed_out"
_RUN_MODULE = """import sys
name, sys.path[:], sys.argv[1:] = sys.argv[1], sys.argv[2:], []
import runpy
runpy.run_module(name, run_name="__main__", alter_sys=True)
"""


class Job(t.TypedDict):
    """A module's option `_job`."""

    lease: str
    takes_lease_back: bool
    seconds: int
    """After how long the module is killed."""


def detach(work_dir: Path, job: Job) -> None:
    """Answer the controller with the path of the results file, and return in a background process.

    Raises OSError or StateFolderError.
    """
    state_folder.make(str(work_dir.absolute()), marked=False)  # a cleanup must start on a full disk
    _take_lease(work_dir, job)
    results_file = _new_results_file(work_dir)
    reader, writer = os.pipe()
    if supervisor := os.fork():
        os.close(writer)
        os.read(reader, 1)  # until the job has left the session, whose end would hang it up
        os.write(sys.stdout.fileno(), json.dumps({"results_file": results_file, "pid": supervisor}).encode())
        os._exit(0)  # the job still needs what Ansible would remove at exit
    os.setsid()
    nowhere = os.open(os.devnull, os.O_RDWR)
    for stream in (0, 1, 2):
        os.dup2(nowhere, stream)
    for handle in (nowhere, reader, writer):
        os.close(handle)
    reader, writer = os.pipe()
    if worker := os.fork():
        try:
            os.close(writer)
            _supervise(worker, reader, results_file, job["seconds"])
        finally:
            os._exit(0)
    os.setpgid(0, 0)
    for stream in (1, 2):
        os.dup2(writer, stream)
    os.close(reader)
    os.close(writer)


def run_in_new_process(arguments: dict[str, object]) -> t.NoReturn:
    """Run the calling module again with these arguments, and exit when it ends."""
    spec = t.cast("ModuleSpec", sys.modules["__main__"].__spec__)
    command = [sys.executable, "-c", _RUN_MODULE, spec.name, *sys.path]
    request = json.dumps({"ANSIBLE_MODULE_ARGS": arguments})
    # AnsibleModule.run_command would keep the output, which the supervisor reads.
    done = subprocess.run(command, input=request, text=True, check=False)  # pylint: disable=ansible-bad-function
    raise SystemExit(done.returncode)


def _take_lease(work_dir: Path, job: Job) -> None:
    """Remove the previous phase's status, and create the lease. Raises FileNotFoundError if it has been revoked."""
    (work_dir / "status.json").unlink(missing_ok=True)
    lease = work_dir / "lease"
    if job["takes_lease_back"]:
        lease.unlink(missing_ok=True)
    lease.touch(0o600)
    with contextlib.suppress(OSError):  # on a full disk, the engine can still use the file's mtime
        lease.write_text(job["lease"], encoding="utf-8")


def _new_results_file(work_dir: Path) -> str:
    jobs = os.path.expanduser(JOBS)
    with contextlib.suppress(OSError):
        if os.stat(os.path.dirname(jobs)).st_uid == os.geteuid():  # with `sudo -E`, the home is another user's
            os.makedirs(jobs, 0o700, exist_ok=True)
            return _new_file(jobs)
    return _new_file(work_dir.absolute())


def _new_file(folder: str | Path) -> str:
    handle, path = tempfile.mkstemp(prefix="job-", dir=folder)
    os.close(handle)
    return path


def _supervise(worker: int, reader: int, results_file: str, seconds: int) -> None:
    """Write the worker's result to the file, or else why it has none."""
    timed_out = False

    def kill(*_signal: object) -> None:
        nonlocal timed_out
        timed_out = True
        os.killpg(worker, signal.SIGKILL)

    signal.signal(signal.SIGALRM, kill)
    signal.alarm(seconds)
    with open(reader, encoding="utf-8", errors="replace") as output:
        lines = output.read().strip().split("\n")
    os.waitpid(worker, 0)
    failure = json.dumps({TIMED_OUT: True} if timed_out else {CRASHED: lines[-1][:200]})
    result = next((line for line in reversed(lines) if line.startswith("{") and line.endswith("}")), failure)
    with replacing(results_file, 0o600) as file:
        file.write(result.encode())
