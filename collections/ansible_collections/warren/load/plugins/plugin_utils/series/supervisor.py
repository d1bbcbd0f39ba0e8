# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A program that runs one playbook, and cleans up if the playbook is interrupted.

The program imports nothing from the collection.

It reads a job from stdin as one line of JSON, and copies the playbook's output to the job's log and to stdout. EOF on
stdin means that the controller has died. The program then kills the playbook and runs cleanup.yml. It also runs that
if the playbook has not stopped its nodes.
"""

from __future__ import annotations

import contextlib
import json
import os
import select
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import typing as t
from pathlib import Path

CLEANUP = "warren.load.cleanup"
_NORMAL_EXIT_CODES = (0, 2)  # exit codes of a load test that reached its own cleanup
_POLL_SECONDS = 0.2
_MAX_TMPDIR_BYTES = 64  # Ansible creates a Unix socket below TMPDIR, and its whole path may have only 103
PIPE_VARIABLE = "_WARREN_LOAD_INHERITANCE"  # the environment variable with the pipe that inheritance.py reads
RUN_ID_FILE = "_WARREN_LOAD_RUN_ID_FILE"  # the environment variable that run/begin/planning.py reads
NODES_FILE = "_WARREN_LOAD_NODES_FILE"  # the same for run/interruption.py, whose file exists while nodes may run


class PlaybookJob(t.TypedDict):
    """The playbook to run, with its arguments, log file and collection paths."""

    playbook: str
    arguments: list[str]
    inheritance: t.NotRequired[str]  # it may have secrets, so it is neither stored nor put on a command line
    log: str
    own_cluster: bool  # whether the run starts its own cluster, which must be removed after an interruption
    collections: list[str]
    disposable_folder: t.NotRequired[str]  # the state folder of a sandbox that exists only for this job
    state_dir: t.NotRequired[str]  # where the launcher records the job, see run/abandoned.py
    networks_dir: t.NotRequired[str]
    record: t.NotRequired[str]  # that record's file
    lock: t.NotRequired[int]  # the descriptor that locks it
    temporary: t.NotRequired[str]  # the temporary folder that it lists


def main() -> int:
    job: PlaybookJob = json.loads(sys.stdin.readline())
    id_file = Path(job["log"]).absolute().with_suffix(".run")  # a run writes its id here before it creates anything
    os.environ[RUN_ID_FILE] = str(id_file)
    with open(job["log"], "a", encoding="utf-8", buffering=1) as log, _private_folder(job):

        def relay(line: str) -> None:
            for descriptor in (log.fileno(), sys.stdout.fileno()):
                with contextlib.suppress(OSError):  # continue even if the disk is full or the controller has died
                    os.write(descriptor, f"{line}\n".encode("utf-8", "replace"))

        code = last_code = _play(job["playbook"], job, relay, lambda: bool(select.select([sys.stdin], [], [], 0)[0]))
        run_id = ""
        with contextlib.suppress(OSError):
            run_id = id_file.read_text(encoding="utf-8")
            id_file.unlink()
        is_unfinished = code not in _NORMAL_EXIT_CODES or os.path.exists(os.environ[NODES_FILE])
        if is_unfinished and (run_id or job["own_cluster"]):
            job["arguments"] = [*job["arguments"], f"-eload_only_run={run_id}"]
            last_code = _play(CLEANUP, job, relay, lambda: False)
    if "disposable_folder" in job:
        shutil.rmtree(job["disposable_folder"], ignore_errors=True)
    if "record" in job and not last_code:
        Path(job["record"]).unlink(missing_ok=True)
    return code


@contextlib.contextmanager
def _private_folder(job: PlaybookJob) -> t.Iterator[None]:
    """Serve the job's inheritance on a named pipe.

    Its folder also gets Ansible's temporary files, which a killed playbook would leave with decrypted values.
    """
    if folder := job.get("temporary", ""):
        os.mkdir(folder, 0o700)
    else:
        folder = tempfile.mkdtemp(prefix="warren-load-")
    try:
        os.environ["ANSIBLE_LOCAL_TEMP"], os.environ[NODES_FILE] = folder, os.path.join(folder, "nodes")
        if len(os.fsencode(folder)) <= _MAX_TMPDIR_BYTES:
            os.environ["TMPDIR"] = folder
        if "inheritance" in job:
            os.environ[PIPE_VARIABLE] = str(_serve(Path(folder, "inheritance"), job["inheritance"]))
        yield
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def _serve(pipe: Path, text: str) -> Path:
    """Create a named pipe from which every reader gets the text, until its folder is removed."""
    next_pipe = pipe.with_name(f".{pipe.name}")

    def serve() -> None:
        with contextlib.suppress(OSError):
            while True:
                with contextlib.suppress(BrokenPipeError), open(os.open(pipe, os.O_WRONLY), "wb") as stream:
                    # The next reader gets a new pipe, so that this one sees the end of the text.
                    os.mkfifo(next_pipe, 0o600)
                    next_pipe.replace(pipe)
                    stream.write(text.encode())

    os.mkfifo(pipe, 0o600)
    threading.Thread(target=serve, daemon=True).start()
    return pipe


def _play(playbook: str, job: PlaybookJob, relay: t.Callable[[str], None], cancel: t.Callable[[], bool]) -> int:
    """Run a playbook, pass each line to ``relay``, and return the exit code. Kill it once ``cancel`` returns True."""
    # Never auto-confirm the prompts of cleanup.yml, or it could stop another user's run.
    arguments = [*job["arguments"], *(["-ewarren_load_confirm=false"] if playbook == CLEANUP else [])]
    # Do not use ansible-runner: it always writes the environment and the arguments to a file, secrets included.
    with subprocess.Popen(
        [sys.executable, "-P", "-u", "-m", "ansible", "playbook", *arguments, playbook],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        env={**os.environ, "NO_COLOR": "1", "ANSIBLE_FORCE_COLOR": "0", "TERM": "dumb"},
        pass_fds=[job["lock"]] if "lock" in job else [],  # the playbook may outlive this program
        start_new_session=True,
    ) as process:
        output, unfinished_line = t.cast("t.IO[bytes]", process.stdout).fileno(), b""
        while True:
            # Do not wait for EOF: a background process, such as an SSH master, can keep the pipe open.
            exited = process.poll() is not None
            if not exited and cancel():
                _kill_group(process.pid)
            if select.select([output], [], [], 0 if exited else _POLL_SECONDS)[0] and (chunk := os.read(output, 65536)):
                *lines, unfinished_line = (unfinished_line + chunk).split(b"\n")
                for line in lines:
                    relay(line.decode("utf-8", "replace"))
            elif exited:
                break
        if unfinished_line:
            relay(unfinished_line.decode("utf-8", "replace"))
    if process.returncode < 0:  # its workers outlive it, and would keep the cluster locked
        _kill_group(process.pid)
    return process.returncode if process.returncode >= 0 else 128 - process.returncode


def _kill_group(pid: int) -> None:
    # On macOS, killpg() raises PermissionError if the playbook has just exited.
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.killpg(pid, signal.SIGKILL)


if __name__ == "__main__":
    sys.exit(main())
