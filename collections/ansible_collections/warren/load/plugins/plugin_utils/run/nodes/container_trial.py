# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a container on a host of the sandbox without Warren, so that a worker's failure cannot be the host's.

If the machine lacks something that we can name, the run ends with that error, and a scorecard is not
judged. Any other failure may be a bug of ours, so it makes the run invalid.
"""

from __future__ import annotations

import errno
import os
import tempfile
from pathlib import Path

from ....module_utils.judge.blame import NO_CONTAINERS
from ....module_utils.node.system import namespaces
from ....module_utils.records.audit import BedFailure, StepAudit
from ....module_utils.records.step import StepRecord
from ...ansible_glue.shell import split_error
from ...paths import COLLECTION
from ...report.wording import sentence
from ...settings.cluster_facts import SLEEP_IMAGE
from ..run import Run
from ..stage_host import StageError, StageHost, require_success
from ..state import Result, Trial

PULL_TIMEOUT = 60.0
CONFIG = f"{COLLECTION}/roles/containerd/files/containerd.toml"
_FAILURE = "this machine cannot start a container, even without Warren"
_NO_SLEEP = (
    "The sandbox's image is made of this machine's /bin/sh and /bin/sleep, and its container ends at once, even "
    "without Warren: install the programs dash and coreutils in their place, or use another machine."
)
_NO_SHIM = "binary not installed"  # in containerd's words


def is_needed(run: Run) -> bool:
    """Return whether the sandbox's hosts must run a container of its own image before they get a worker."""
    has_own_image = Path(run.settings["image_archive"]) == Path(run.settings["controller_dir"], SLEEP_IMAGE)
    return has_own_image and not (run.state.restores or run.check_mode)


def start(run: Run, host: StageHost) -> None:
    """Start and remove the container. Raises StageError."""
    if not is_needed(run):
        return
    result = host.call("_containers", {"_try": run.settings["images"][0], "_config": CONFIG, "patience": PULL_TIMEOUT})
    if not result.get("failed"):
        run.state.container_trials[run.host] = Trial(error=None, obstacle=None)
        return
    if result.get("unreached"):
        require_success(result)
    error = str(result.get("msg"))
    obstacle = _NO_SLEEP if result.get("_ended") else _privilege_obstacle(error) or _runtime_obstacle(error)
    run.state.container_trials[run.host] = Trial(error=error, obstacle=obstacle)
    raise StageError(obstacle or sentence(f"{_FAILURE}: {error}", capital=True))


def record_failed_start(run: Run, error: str) -> None:
    """Record a failure on this host that came before the trial, such as that of containerd's start."""
    if is_needed(run) and run.host not in run.state.container_trials:
        run.state.container_trials[run.host] = Trial(error=error, obstacle=_privilege_obstacle(error))


def record_missing_privilege(run: Run, error: str) -> None:
    """Record that the hosts could not be created, if a privilege is missing. Other errors may be due to a setting."""
    if obstacle := _privilege_obstacle(error):
        run.state.container_trials[run.host] = Trial(error=error, obstacle=obstacle)


def _privilege_obstacle(error: str) -> str | None:
    if os.strerror(errno.EPERM).lower() not in error.lower():
        return None
    return f"Root lacks a privilege that containers need ({error.rstrip('.')}): use a VM or a privileged container."


def _runtime_obstacle(error: str) -> str | None:
    if _NO_SHIM in error:
        return "The program containerd-shim-runc-v2 is missing: install the whole package of containerd."
    # The hosts fall back to a tmpfs, so only a kernel that cannot use one has no usable file system.
    if not namespaces.can_mount_overlay(tempfile.gettempdir(), in_memory=True):
        return f"This machine cannot mount an overlay, as containerd does ({error}): load the kernel module overlay."
    return None


def measurements(run: Run) -> Result:
    """Return whether the trials passed, if there were any. ``error`` is set only if the obstacle is known."""
    trials = list(run.state.container_trials.values())
    if not trials:
        return {}
    obstacle = next((trial["obstacle"] for trial in trials if trial["obstacle"]), None)
    return {"container_trial": {"passed": not any(trial["error"] for trial in trials), "error": obstacle}}


def record(run: Run) -> StepRecord:
    """Return the record that reports an unexplained failure as the test bed's. It is empty if none ended the run."""
    errors = [trial["error"] for trial in run.state.container_trials.values() if not trial["obstacle"]]
    error = next(filter(None, errors), None)
    if error is None or run.state.plan:
        return StepRecord()
    failure = BedFailure(kind=NO_CONTAINERS, failure=f"{_FAILURE}: {split_error(error)[0].rstrip('.')}", remedy="")
    return StepRecord(audit=StepAudit(test_bed=failure))
