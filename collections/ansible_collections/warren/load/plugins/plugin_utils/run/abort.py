# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""End a run early, because a disk is full or a step's marker file could not be written.

Steps wait for files that other steps write. Whoever fails to write one, or sees a full disk, aborts the run by
releasing its reserve, which needs no space. Every wait of the steps also ends then, and no further step begins.
"""

from __future__ import annotations

import contextlib
import os
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils.judge.blame import FULL_DISK
from ...module_utils.node.state.state_folder import is_disk_full
from .reserve import NO_SPACE
from .run import Run
from .stage_host import StageError, StageHost
from .state import AbortCause, Result

CHECK_INTERVAL = 1.0  # seconds between checks during a long sleep


def take_reserve(run: Run) -> None:
    try:
        run.state.reserve.take()
    except OSError as error:
        raise StageError(
            f"The run needs {run.state.reserve.megabytes} MB in {run.state.folder} ({error.strerror}): free up space "
            "there, or set ANSIBLE_LOCAL_TEMP to a folder on another disk."
        ) from error


def abort(run: Run, cause: AbortCause) -> None:
    """Abort the run. Only the first cause is kept."""
    if not run.state.reserve.is_released:
        run.state.reserve.release()
        with contextlib.suppress(OSError):
            run.state.abort_cause = cause


def is_aborted(run: Run) -> bool:
    """Return whether the run is aborted. Abort it first if one of its disks on the controller is full."""
    if run.state.reserve.is_held:
        for folder in _local_folders(run):
            if is_disk_full(folder):
                abort(run, _full_local_disk(run, folder))
    return run.state.reserve.is_released


def check_generator(run: Run, host: StageHost) -> None:
    """Abort the run if the disk of its folder on the generator is full."""
    if not is_aborted(run) and not run.settings["local"] and host.files().is_disk_full(run.settings["dir"]):
        abort(run, _full_state_disk(run))


def after_failed_write(run: Run, error: OSError) -> None:
    """Abort the run after a write on the controller found no space. A quota does not show as a full disk."""
    if not is_aborted(run):
        abort(run, _full_local_disk(run, os.path.dirname(error.filename or "") or str(run.state.folder)))


def require_running(run: Run) -> None:
    """Raise StageError if the run is aborted."""
    if is_aborted(run):
        raise StageError(message(run))


def sleep(run: Run, host: StageHost, seconds: float) -> None:
    """Sleep, but raise StageError as soon as the run is aborted."""
    require_running(run)
    while seconds > 0:
        host.sleep(min(seconds, CHECK_INTERVAL))
        seconds -= CHECK_INTERVAL
        require_running(run)


def write_marker(run: Run, host: StageHost, path: str, text: str = "") -> None:
    """Write a file on the generator for which another step waits. If that fails, abort and raise StageError."""
    try:
        host.files().write(path, text)
    except AnsibleError as error:
        check_generator(run, host)
        reason = " ".join(str(error).split()).rstrip(".")
        if any(os.strerror(code) in reason for code in NO_SPACE):
            abort(run, _full_state_disk(run))
        abort(run, {"disk": "", "failure": f"{path} could not be written ({reason})", "remedy": "Run again."})
        raise StageError(message(run)) from error


def touch_marker(run: Run, host: StageHost, path: str) -> None:
    """Like write_marker(), for an empty file whose folder may be missing."""
    if not host.append(path, ""):
        write_marker(run, host, path)


def reason(run: Run) -> str:
    """Return why the run was aborted, as a clause."""
    return _cause(run)["failure"]


def message(run: Run) -> str:
    """Return why the run was aborted and what to do about it, as sentences."""
    return f"The run was ended, because {reason(run)}. {_cause(run)['remedy']}"


def record(run: Run) -> Result:
    """Return the record from which measure/bed_failures.py learns of the full disk, or {} if there was none."""
    if not run.state.reserve.is_released or not (cause := _cause(run))["disk"]:
        return {}
    if cause["disk"] == "generator":
        return {"_full_disk": True}
    bed_failure = {"kind": FULL_DISK, "failure": cause["failure"], "remedy": cause["remedy"]}
    return {"audit": {"test_bed": bed_failure | {"nodes": [], "roles": ["generator"]}}}


def generator_reported_full_disk(run: Run) -> None:
    abort(run, _full_state_disk(run))


def _cause(run: Run) -> AbortCause:
    """Return why the run was aborted. If no cause was recorded, the disk of the run's state is the full one."""
    return run.state.abort_cause or _full_local_disk(run, str(run.state.folder))


def _local_folders(run: Run) -> list[str]:
    folders = [str(run.state.folder), run.settings["results_dir"]]
    return [run.settings["dir"], *folders] if run.settings["local"] else folders


def _full_state_disk(run: Run) -> AbortCause:
    return {
        "disk": "generator",
        "failure": f"the disk of {run.settings['generator']} was full",
        "remedy": "Free disk space there, or set warren_load_state_dir to a folder on a larger disk.",
    }


def _full_local_disk(run: Run, folder: str) -> AbortCause:
    if run.settings["local"] and _device(folder) == _device(run.settings["dir"]):
        return _full_state_disk(run)
    is_results = _device(folder) == _device(run.settings["results_dir"])
    option = "warren_load_results_dir" if is_results else "ANSIBLE_LOCAL_TEMP"
    return {
        "disk": "controller",
        "failure": f"the controller's disk with {'the results' if is_results else 'the temporary files'} was full",
        "remedy": f"Free disk space there, or set {option} to a folder on a larger disk.",
    }


def _device(folder: str) -> int:
    """Return the device of a folder, which need not exist yet."""
    path = Path(folder).absolute()
    return next(part for part in (path, *path.parents) if os.path.exists(part)).stat().st_dev
