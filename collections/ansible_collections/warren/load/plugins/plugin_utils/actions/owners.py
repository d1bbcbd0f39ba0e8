# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Identify the ansible-playbook process that owns a run, and detect runs that have ended."""

from __future__ import annotations

import time
import typing as t

from ansible.utils.display import Display

from ...module_utils.generator.claims.claim import CLAIM_TIMEOUT, Claim
from ...module_utils.node.state.lock import owner_name
from ...module_utils.node.system import process_table
from ...module_utils.records.cluster_view import ClaimRow

if t.TYPE_CHECKING:
    from collections.abc import Callable


class RunOwner(t.TypedDict):
    """The ansible-playbook process that owns a run. See the class Claim for the meaning of the fields."""

    owner: str
    machine: str
    pid: int
    start: str


def owner(pid: int) -> RunOwner:
    """Return the RunOwner that identifies the ansible-playbook process ``pid`` to other users of the cluster."""
    return {
        "owner": owner_name(pid),
        "machine": process_table.machine_id(),
        "pid": pid,
        "start": process_table.start_time(pid) or "",
    }


def find_ended(look: Callable[[], dict[str, t.Any]], *, patient: bool = True) -> tuple[dict[str, t.Any], set[str]]:
    """Find the runs that have ended but still hold a claim (a reservation of the cluster).

    ``look`` is a callback that returns a module result with the claims. Return (that result, ids of the ended runs).
    A run from this machine has ended if its process is gone. A run from another machine has ended if its claim has
    expired and is not renewed within CLAIM_TIMEOUT seconds. If ``patient`` is false, do not wait for a renewal.
    """
    result = look()
    expired_renewals = {
        claim["run_id"]: claim["renewed"]
        for claim in _expired_claims(result.get("claims", []), result.get("time", 0.0))
    }
    if expired_renewals and patient:
        runs = " and ".join(expired_renewals)
        Display().display(
            f"Run {runs} should have ended by now. Checking for {CLAIM_TIMEOUT:.0f} s whether it is still running."
        )
        time.sleep(CLAIM_TIMEOUT)
        result = look()
    claims = result.get("claims", [])
    ended_ids = {claim["run_id"] for claim in claims if expired_renewals.get(claim["run_id"]) == claim["renewed"]}
    return result, ended_ids | {claim["run_id"] for claim in claims if is_dead(claim)}


def _expired_claims(claims: list[ClaimRow], now: float) -> list[ClaimRow]:
    """Return the claims that have expired at the leader's time ``now``."""
    machine = process_table.machine_id()
    return [claim for claim in claims if Claim(**claim).expired(now, machine)]


def is_dead(claim: RunOwner) -> bool:
    """Return whether the claim's owner was a process on this machine that has since exited.

    The start time is empty if the owner was already exiting when its task made the claim. Then the pid alone counts.
    """
    start = claim["start"] or process_table.start_time(claim["pid"]) or ""
    return bool(claim["machine"]) and process_table.owner_alive(claim["machine"], claim["pid"], start) is False
