# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs short-lived commands on a node, such as ps or sysctl, and captures their output."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping, Sequence

DEFAULT_TIMEOUT = 5.0  # default timeout for a command, in seconds


def output(argv: list[str], timeout: float = DEFAULT_TIMEOUT) -> str:
    """Run a command in the C locale and return its stdout, or "" if the command is missing, fails or times out."""
    return output_or_none(argv, timeout) or ""


def output_or_none(argv: list[str], timeout: float = DEFAULT_TIMEOUT) -> str | None:
    """Run a command and return its stdout, or None if it fails or times out."""
    stdout, error = run(argv, timeout)
    return stdout if error is None else None


def run(argv: Sequence[str], timeout: float, stdin: str = "") -> tuple[str, str | None]:
    """Run a command. Return ``(stdout, None)`` on success, or ``("", error message)`` on failure."""
    try:
        # Use a fixed locale and time zone, because process start times from ps are compared as text.
        process = execute(argv, timeout, stdin=stdin, env={"LC_ALL": "C", "TZ": "UTC0"})
    except FileNotFoundError:
        return "", f"there is no program {argv[0]}"
    except (OSError, subprocess.TimeoutExpired) as error:
        return "", str(error)
    if process.returncode == 0:
        return process.stdout, None
    errors = [line.rstrip(".") for line in process.stderr.strip().splitlines()]
    return "", "; ".join(errors) or f"{argv[0]} ended with exit code {process.returncode}"


def execute(
    argv: Sequence[str],
    timeout: float | None,
    *,
    stdin: str = "",
    env: Mapping[str, str] | None = None,
    close_fds: bool = True,
) -> subprocess.CompletedProcess[str]:
    """Run a command, with ``env`` added to our environment. Raises OSError and subprocess.TimeoutExpired."""
    # AnsibleModule.run_command has no timeout, and is not available in the sampler, which runs without Ansible.
    return subprocess.run(  # pylint: disable=ansible-bad-function
        argv,
        capture_output=True,
        input=stdin or None,
        stdin=None if stdin else subprocess.DEVNULL,
        text=True,
        errors="replace",
        check=False,
        timeout=timeout,
        env={**os.environ, **(env or {})},
        close_fds=close_fds,
    )
