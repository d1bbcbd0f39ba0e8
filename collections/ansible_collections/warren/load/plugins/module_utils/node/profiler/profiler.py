# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Captures Go profiles on a host, either immediately or through a background profiler (profiling.py) during a load."""

from __future__ import annotations

import json
import os
import platform
import tarfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import TypedDict
from urllib.parse import urlsplit

from ..processes import identity, supervision
from ..processes.targets import Target, base_url
from ..sampler import resource_sampling
from ..sampler.resource_sampling import SamplingOptions
from ..state import state_folder
from ..system import standalone
from . import profiling
from .profiling import ProfileRow

READY_TIMEOUT = 15.0
STOP_GRACE_SECONDS = 20.0  # seconds to wait for the profiler to exit, on top of the time needed to finish a CPU profile
ARCHIVE = "profiles.tar"


class ProfileArchive(TypedDict):
    """A host's profiles, the path of their archive, and messages about missing profiles."""

    rows: list[ProfileRow]
    archive: str
    unavailable: list[str]


def capture_now(folder: str, targets: list[Target], moment: str, cpu_seconds: float) -> ProfileArchive:
    """Capture profiles into a fresh folder, and return them packed into an archive. Raises OSError.

    ``moment`` is the stage of the run, such as `baseline`. It determines which kinds of profile are captured.
    """
    supervision.remove([folder])
    state_folder.make(folder)
    profiling.ProfileCapturer(targets, folder, cpu_seconds).take(moment)
    return pack_profiles(folder)


def start(
    folder: str,
    run_id: str,
    targets: list[Target],
    *,
    cpu_seconds: float,
    interval: float,
    seconds: float,
) -> tuple[int, str]:
    """Capture the baseline profiles, and start the background profiler, stopping any earlier one.

    Returns (pid of the new profiler, run id of the stopped profiler or ""). Raises SupervisionError or OSError.
    """
    replaced_run_id = stop(folder)
    supervision.remove([folder])
    state_folder.make(folder)
    profiling.ProfileCapturer(targets, folder, cpu_seconds).take("baseline")
    timing = {"cpu_seconds": cpu_seconds, "interval": interval, "seconds": seconds}
    settings = {"targets": list(map(asdict, targets)), "run_id": run_id, **timing}
    path = os.path.join(folder, "settings.json")
    state_folder.write(path, json.dumps(settings))
    record, _seconds = supervision.start(
        supervision.SupervisedProgram(
            name="profiler",
            argv=[*standalone.command(profiling, folder), path],
            pid_file=os.path.join(folder, "pid.json"),
            log_file=os.path.join(folder, "log"),
            chdir=folder,
            labels={"run_id": run_id, "cpu_seconds": str(cpu_seconds)},
            ready_pattern=f"^{profiling.READY}$",
            ready_timeout=READY_TIMEOUT,
        )
    )
    return record.pid, replaced_run_id


def notify_load_start(folder: str) -> bool:
    """Notify the background profiler that the load is starting. Return False if no profiler is running."""
    if not state_folder.check(folder):
        return False
    with open(os.path.join(folder, profiling.LOAD_STARTED_FILE), "w", encoding="utf-8"):
        return identity.running_record(os.path.join(folder, "pid.json")) is not None


def capture_after_removal(folder: str) -> int:
    """Capture goroutine and heap profiles after the test's services are removed, and return how many were saved.

    The background profiler keeps running. Raises OSError.
    """
    try:
        targets, _settings = resource_sampling.load(os.path.join(folder, "settings.json"))
    except (OSError, ValueError, TypeError):
        return 0
    return sum(bool(row["file"]) for row in profiling.ProfileCapturer(targets, folder, 0.0).take("settled"))


def stop(folder: str, graceful: bool = False) -> str:
    """Stop the background profiler, and return its run id, or "" if no profiler was running.

    If ``graceful`` is true, a capture in progress is allowed to finish first.
    """
    record = identity.running_record(os.path.join(folder, "pid.json"))
    timeout = float(record.labels.get("cpu_seconds") or 0) + STOP_GRACE_SECONDS if record and graceful else 1.0
    supervision.stop(os.path.join(folder, "pid.json"), timeout)
    return record.labels.get("run_id", "?") if record is not None else ""


def collect(folder: str, run_id: str) -> ProfileArchive:
    """Stop the profiler, capture the final profiles, and return all of the run's profiles in one archive."""
    try:
        targets, settings = resource_sampling.load(os.path.join(folder, "settings.json"))
    except (OSError, ValueError, TypeError):
        return {"rows": [], "archive": "", "unavailable": ["No profiles were taken on this host: none were asked for."]}
    if settings["run_id"] != run_id:
        note = f"No profiles of this run are on this host: the profiles here belong to run {settings['run_id']}."
        return {"rows": [], "archive": "", "unavailable": [note]}
    was_running = bool(stop(folder, graceful=True))
    notes = list(_missing_profile_notes(folder, targets, settings, ran=was_running))
    profiling.ProfileCapturer(targets, folder, 0.0).take("after")
    return pack_profiles(folder, notes)


def _missing_profile_notes(
    folder: str, targets: list[Target], settings: SamplingOptions, *, ran: bool
) -> Iterator[str]:
    """Yield a message for each manager that has no CPU profile of the load test and no error that explains why.

    If no profile is missing but the profiler exited early, yield one message that says so.
    """
    log = [line for line in supervision.log_tail(os.path.join(folder, "log")) if line.strip() != profiling.READY]
    began = os.path.getmtime(os.path.join(folder, "settings.json"))
    died = not ran and time.time() - began < settings["seconds"]
    if died:
        reason = "the profiler was no longer running"
        reason += f" (last log line: {log[-1].strip().rstrip('.')})" if log else ""
    elif not os.path.exists(os.path.join(folder, profiling.LOAD_STARTED_FILE)):
        reason = "the profiler was not notified that the load had started"
    else:
        reason = log[-1].strip().rstrip(".") if log else "the run ended before the profile started"
    rows = profiling.read_rows(folder)
    recorded = {row["process"] for row in rows if row["moment"] == "load" and row["profile"] in ("cpu", "")}
    unprofiled = [
        target
        for target in targets
        if target.kind == "manager" and target.name not in recorded and settings["cpu_seconds"]
    ]
    for target in unprofiled:
        address = f"{urlsplit(base_url(target)).netloc} on {platform.node()}"
        yield f"{target.name} has no CPU profile of the load: {address}, {reason}."
    if died and not unprofiled:
        yield f"The profiler on {platform.node()} was no longer running when the run ended."


def pack_profiles(folder: str, extra_messages: Sequence[str] = ()) -> ProfileArchive:
    """Pack the folder's profiles into one archive for transfer.

    Returns the profiles' metadata (``rows``), the archive's path (``archive``), and messages about missing
    profiles (``unavailable``). The messages are the errors of failed captures, followed by ``extra_messages``.
    """
    damaged_lines: list[str] = []
    rows = profiling.read_rows(folder, damaged_lines)
    if damaged_lines:
        location = f"{profiling.ROWS} on {platform.node()}"
        extra_messages = [
            *extra_messages,
            f"Profiles are missing: {location} has damaged lines ({len(damaged_lines)}), "
            f"such as {damaged_lines[0][:80]!r}.",
        ]
    files = [row["file"] for row in rows if row.get("file")]
    archive_path = os.path.join(folder, ARCHIVE) if files else ""
    if files:
        fd = os.open(archive_path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        # No compression: the profiles are already gzipped.
        with open(fd, "wb") as raw, tarfile.open(fileobj=raw, mode="w") as archive:
            for name in files:
                archive.add(os.path.join(folder, name), arcname=name)
    unavailable = list(dict.fromkeys([*(row["error"] for row in rows if row["error"]), *extra_messages]))
    return {"rows": [row for row in rows if row.get("file")], "archive": archive_path, "unavailable": unavailable}
