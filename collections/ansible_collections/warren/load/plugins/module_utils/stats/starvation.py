# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a process was starved of CPU.

A *wait* is the time, in seconds per second, that a process's threads waited for a CPU held by other programs or the
hypervisor.
"""

from __future__ import annotations

NOISE = 0.2  # a wait up to this explains nothing
# The time that unfinished work still needed is unknown, so only a wait that at least doubles its duration explains it.
UNFINISHED = 0.5
# A manager that answers polls can place a container within this many seconds, however busy its host is.
MAX_UNPLACED = 60.0


def is_starved(wait: float | None, *, unfinished: bool = False) -> bool:
    """Return whether a wait can explain slow work or, with ``unfinished``, work that never finished."""
    return wait is not None and (wait >= UNFINISHED if unfinished else wait > NOISE)


def describe_wait(name: str, wait: float) -> str:
    """Describe a process's wait. It is summed over the threads, so it can exceed the elapsed time.

    Who took the CPU is unknown: Ansible and a scorecard's other parts look like any other program.
    """
    share = "most" if wait > 0.9 else f"about {100 * wait:.0f} %"
    return f"{name} waited for a CPU {share} of the time"
