# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask a short-lived command of the node, such as ps or sysctl.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import os
import subprocess
from collections.abc import Sequence

PATIENCE = 5.0  # seconds for a command to say what it knows


def output(argv: list[str], patience: float = PATIENCE) -> str:
    """What a command prints, in no language; "" where it is not there, fails or takes longer than ``patience`` s."""
    return answer(argv, patience) or ""


def answer(argv: list[str], patience: float = PATIENCE) -> str | None:
    """As output(), but None if the command fails or times out: "" means that it succeeded and printed nothing."""
    printed, error = run(argv, patience)
    return printed if error is None else None


def run(argv: Sequence[str], timeout: float) -> tuple[str, str | None]:
    """What a command prints and None, or "" and why it failed."""
    try:
        # The sampler runs without Ansible, and AnsibleModule.run_command would wait for ever.
        done = subprocess.run(  # pylint: disable=ansible-bad-function
            argv,
            capture_output=True,
            stdin=subprocess.DEVNULL,
            text=True,
            errors="replace",
            check=False,
            timeout=timeout,
            env=dict(os.environ, LC_ALL="C", TZ="UTC0"),  # start times from ps are compared as text
        )
    except FileNotFoundError:
        return "", f"there is no program {argv[0]}"
    except (OSError, subprocess.TimeoutExpired) as error:
        return "", str(error)
    if done.returncode == 0:
        return done.stdout, None
    said = [line.rstrip(".") for line in done.stderr.strip().splitlines()]
    return "", "; ".join(said) or f"{argv[0]} ended with exit code {done.returncode}"
