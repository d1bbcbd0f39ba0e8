# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who owns a run: the ansible-playbook on this controller that started it."""

from __future__ import annotations

import time
import typing as t

from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.module_utils.node import process_table
from ansible_collections.warren.load.plugins.module_utils.ownership.claim import SILENCE, Claim
from ansible_collections.warren.load.plugins.module_utils.ownership.lock import owner_name

if t.TYPE_CHECKING:
    from collections.abc import Callable


def owner(pid: int) -> dict[str, t.Any]:
    """The ansible-playbook ``pid`` as others on the cluster see it; the fields are those of phases.claim.Claim."""
    return {
        "owner": owner_name(pid),
        "machine": process_table.machine(),
        "pid": pid,
        "start": process_table.start_time(pid) or "",
    }


def find_ended(look: Callable[[], dict[str, t.Any]], *, patient: bool = True) -> tuple[dict[str, t.Any], set[str]]:
    """What ``look()`` returns, and those of the runs in its ``claims`` that have ended.

    On this machine the owner's process tells. A run from elsewhere has ended if its time is over, and if it does not
    renew its claim for SILENCE s either. ``patient``: whether to wait for that, or to go by the time alone.
    """
    result = look()
    over = {claim["run_id"]: claim["renewed"] for claim in _over(result)}
    if over and patient:
        runs = " and ".join(over)
        Display().display(
            f"Run {runs} should have ended by now. Checking for {SILENCE:.0f} s whether it is still running."
        )
        time.sleep(SILENCE)
        result = look()
    claims = result.get("claims", [])
    ended = {claim["run_id"] for claim in claims if over.get(claim["run_id"]) == claim["renewed"]}
    return result, ended | {claim["run_id"] for claim in claims if is_dead(claim)}


def _over(found: dict[str, t.Any]) -> list[dict[str, t.Any]]:
    """The claims whose time is over by the clocks."""
    machine = process_table.machine()
    return [claim for claim in found.get("claims", []) if Claim(**claim).expired(found["time"], machine)]


def is_dead(claim: dict[str, t.Any]) -> bool:
    """Whether the owner was a process of this machine, and runs no more."""
    alive = process_table.owner_alive(claim["machine"], claim["pid"], claim["start"])
    return bool(claim["machine"] and claim["start"]) and alive is False
