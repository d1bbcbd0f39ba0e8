# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs programs as transient systemd units, which leave no unit files behind."""

from __future__ import annotations

import os
import shlex
import subprocess
import time

from . import commands

SYSTEMD_RUNTIME_DIR = "/run/systemd/system"  # exists if the host was booted with systemd; see sd_booted(3)
START_TIMEOUT = 15.0  # seconds to wait for systemd to start the program
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"  # that of a unit
# Restart=no is set because Warren cannot restart on a data directory that it has already used.
# KillMode=control-group makes systemd also stop Warren's embedded containerd and its shims.
PROPERTIES = ("Restart=no", "KillMode=control-group", "TasksMax=infinity")


class SystemdError(Exception):
    """systemd failed to start or manage the program. Callers embed the message in a longer error message."""

    def __init__(self, message: str, returncode: int | None = None) -> None:
        super().__init__(message)
        self.returncode = returncode


def is_available() -> bool:
    """Return whether the host runs systemd and we are root, so that we can start units."""
    return os.path.isdir(SYSTEMD_RUNTIME_DIR) and os.geteuid() == 0


def start_script(argv: list[str], environment: dict[str, str], log_file: str) -> str:
    """Return a shell script that execs the program, with its output appended to ``log_file`` instead of the journal."""
    exports = [f"export {name}={shlex.quote(value)}" for name, value in environment.items()]
    command = " ".join(shlex.quote(word) for word in argv)
    return "\n".join(["#!/bin/sh", *exports, f"exec {command} >>{shlex.quote(log_file)} 2>&1", ""])


def start(unit: str, script: str, description: str, folder: str | None, stop_timeout: float) -> int:
    """Start ``script`` as a transient unit, and return the program's pid. The script can be deleted afterwards."""
    remove_unit(unit)  # a failed unit with the same name may still be loaded
    argv = ["systemd-run", "--quiet", f"--unit={unit}", f"--description={description}", "--service-type=exec"]
    argv += [f"--property={setting}" for setting in (*PROPERTIES, f"TimeoutStopSec={stop_timeout:g}")]
    argv += [f"--working-directory={folder}"] if folder else []
    process = _run([*argv, "/bin/sh", script])
    if process.returncode:
        errors, code = process.stderr.strip().splitlines(), exit_code(unit)
        if code and not errors:  # the program exited before systemd-run returned
            raise SystemdError(f"it ended with exit code {code} at once", code)
        reason = errors[0] if errors else f"systemd-run ended with exit code {process.returncode}"
        raise SystemdError(f"systemd: {reason.rstrip('.')}", process.returncode)
    deadline = time.monotonic() + START_TIMEOUT
    while time.monotonic() < deadline:
        properties = _unit_properties(unit)
        pid = int(properties.get("MainPID") or 0)
        if pid and not _is_shell(pid, script):
            return pid
        if properties.get("ActiveState") in ("failed", "inactive"):
            raise SystemdError(f"it ended with exit code {properties.get('ExecMainStatus')} at once", exit_code(unit))
        time.sleep(0.02)
    raise SystemdError(f"systemd has not started it after {START_TIMEOUT:g} s")


def exit_code(unit: str) -> int | None:
    """Return the exit code of a unit's program, or None while the unit is running."""
    properties = _unit_properties(unit)
    if properties.get("ActiveState") in ("active", "activating", "reloading", "deactivating"):
        return None
    return int(properties.get("ExecMainStatus") or 0)


def remove_unit(unit: str) -> None:
    """Stop the unit if it is running, and clear any failed state so that systemd unloads it."""
    for verb in ("stop", "reset-failed"):
        _run(["systemctl", verb, f"{unit}.service"])


def _is_shell(pid: int, script: str) -> bool:
    """Return whether the process is still the start script, and has not yet exec'd the program."""
    try:
        with open(f"/proc/{pid}/cmdline", "rb") as stream:
            return script.encode() in stream.read().split(b"\0")
    except OSError:
        return False


def _unit_properties(unit: str) -> dict[str, str]:
    process = _run(["systemctl", "show", f"{unit}.service", "--property=MainPID,ActiveState,ExecMainStatus"])
    return dict(line.partition("=")[::2] for line in process.stdout.splitlines())


def _run(argv: list[str]) -> subprocess.CompletedProcess[str]:
    try:
        return commands.execute(argv, START_TIMEOUT + 60)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise SystemdError(f"{argv[0]} did not work: {error}") from error
