# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the controller's disks have room for a run."""

from __future__ import annotations

import math
import os
import shutil
import tempfile

from ....module_utils.generator.checks.preflight_checks import disk_needed
from ....module_utils.text.units import clock
from ..run import Run

MEGABYTE = 1 << 20
MAX_RUN_FILES = 200  # upper bound on the number of files that a run creates, excluding profiles and manager data
PROFILE_BYTES = 500_000  # estimated bytes for one set of profiles of one process, at the highest sampling rate


def _space_error(option: str, path: str, needed_mb: int, hold_seconds: float) -> str:
    """Return why ``path``, which need not exist yet, cannot take ``needed_mb`` MB, or "" if it can."""
    path = os.path.expanduser(os.path.expandvars(path))
    folder = os.path.abspath(path)
    while not os.path.lexists(folder) and os.path.dirname(folder) != folder:
        folder = os.path.dirname(folder)
    try:
        # Write a temporary file, because permissions alone do not prove that a folder is writable.
        with tempfile.TemporaryFile(dir=folder):
            pass
        free_mb = shutil.disk_usage(folder).free // MEGABYTE
        disk = os.statvfs(folder)
    except OSError as error:
        reason = error.strerror or str(error)
        return (
            f"{option} is {path}, but nothing can be written to {folder} ({reason}): choose another folder, or make "
            "that one writable."
        )
    if disk.f_files and disk.f_favail < MAX_RUN_FILES:  # f_files is 0 if the file system has no inode limit
        return (
            f"{option} is {path}, whose disk has inodes for only {disk.f_favail} more files (df -i), and a run may "
            f"write {MAX_RUN_FILES} files: delete some files, or choose a folder on another disk."
        )
    if free_mb < needed_mb and hold_seconds:
        return (
            f"{option} is {path}, whose disk has {free_mb} MB left, and a load that is held for {clock(hold_seconds)} "
            f"may need {needed_mb} MB there: shorten warren_load_hold, free some space, or choose a folder on another "
            "disk."
        )
    if free_mb < needed_mb:
        return (
            f"{option} is {path}, whose disk has {free_mb} MB left, and this run may need {needed_mb} MB there: free "
            "some space, or choose a folder on another disk."
        )
    return ""


def disk_errors(run: Run) -> list[str]:
    """Return a sentence for each folder of the controller that cannot take the run's files."""
    settings, services, hold = run.settings, run.sizes["services"], run.sizes["hold"]
    processes = 1 + sum(len(sampler["processes"]) for sampler in (*settings["samplers"], *settings["_read_only"]))
    profiled = sum(len(profiler["processes"]) for profiler in settings["profilers"]) if settings["profile"] else 0
    needed_mb = run_space_mb(services, settings["replicas"], run.sizes["calls"])
    needed_mb += hold_space_mb(hold, run.schedule.demand.replaced, processes, profiled)
    errors = [_space_error("warren_load_results_dir", settings["results_dir"], needed_mb, hold)]
    if settings["local"]:
        # On a local sandbox cluster, the state folder also holds the managers' data.
        managers = len(settings["managers"]) if settings["_embedded"] and not settings["simulated"] else 0
        data_mb = round(managers * disk_needed(run.most_containers, processes, hold))
        errors.append(_space_error("warren_load_state_dir", settings["state_dir"], needed_mb + data_mb, hold))
    return [error for error in errors if error]


def run_space_mb(services: int, replicas: int, calls: int) -> int:
    """Return the MB of disk space that a run needs.

    The estimate allows one sample for each call, service and container, plus the journal and a safety margin.
    """
    samples = calls * 60 + services * 1500 + services * replicas * 300
    return 20 + samples // 1_000_000


def hold_space_mb(seconds: float, replaced: float, processes: int, profiled: int) -> int:
    """Return the extra MB of disk space needed to keep the load running for ``seconds``.

    The estimate covers resource samples, profiles, and the journal entries of replaced services.
    ``replaced`` is the number of services that are replaced. ``profiled`` is the number of profiled processes.
    """
    samples = processes * min(seconds, 7200.0) * 150  # bytes of samples, including the managers' metrics
    return math.ceil((samples + profiled * 30 * PROFILE_BYTES + replaced * 700) / 1_000_000) if seconds else 0
