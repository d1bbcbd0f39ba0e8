# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Group a run's missed objectives by their likely cause. Pure functions. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from . import undeclared
from .model import Judgement

# The families of related objectives and findings. Causes are listed before their symptoms.
FAMILIES = (
    *("crash", "writes", "replies", "refusals", "failover", "calls", "reads", "creates", "workers", "containers"),
    *("rollout", "memory", "leaks", "capacity", "cleanup", "placement", "cpu", "raft", "reconciler"),
)
# The family of the objectives that a phase misses if it cannot finish its work.
PHASE_FAMILIES = {
    "create": "creates",
    "await": "containers",
    "scale": "rollout",
    "rolling_update": "rollout",
    "probe": "failover",
    "recovery": "workers",
    "cleanup": "cleanup",
}
_API_DEPENDENT = ("calls", "reads", "creates", "containers", "cleanup", "refusals")
# Within a family, a wrong count comes before a slow time. These counts come before the others.
_DEEPEST = ("writes-recovered", "containerd-answers", "containers-died", "containers-stable")


def family(entry: t.Mapping[str, object]) -> str:
    """Return the name of the family of related objectives that this one belongs to, or its own id if there is none."""
    return str(entry.get("family") or undeclared.family(str(entry.get("id"))))


def objective(entry: t.Mapping[str, object]) -> str:
    """Return the id of a judgement's objective, without the step or the RPC for which it was judged."""
    return str(entry.get("objective") or entry.get("id"))


def phase_family(phase: t.Mapping[str, object]) -> str:
    return str(phase.get("family") or PHASE_FAMILIES.get(str(phase.get("name")), ""))


def group_by_cause(missed: t.Sequence[Judgement], leading: str = "") -> list[list[Judgement]]:
    """Group missed objectives by their likely cause.

    In each group, the first objective is the cause and the rest are its symptoms. Root causes are listed first.
    The objective with the id ``leading`` is known to be a cause, and follows only a crash or a lost write.
    """
    before = ({"containers-running": "calls"} if is_overloaded(missed) else {}) | {leading: "replies"}

    def rank(entry: Judgement) -> tuple[int, ...]:
        name, own = objective(entry), family(entry)
        if name in before:
            return (FAMILIES.index(before[name]),)
        return (*FAMILIES, own).index(own), (*_DEEPEST, name).index(name), entry.get("direction") != "equal"

    groups: list[list[Judgement]] = []
    for entry in sorted(missed, key=rank):
        group = next((group for group in groups if _explains(group[0], entry, missed)), None)
        if group is None:
            groups.append([entry])
        else:
            group.append(entry)
    return groups


def affected_families(group: t.Sequence[Judgement]) -> set[str]:
    """Return a group's families. If the manager is overloaded or leaves calls unanswered, add all that need it."""
    unresponsive = is_overloaded(group) or any(map(_unanswered_calls, group))
    return {*map(family, group), *(_API_DEPENDENT if unresponsive else ())}


def is_root_cause(entry: t.Mapping[str, object]) -> bool:
    """Return whether this objective is a root cause: if it fails, other objectives fail as a result."""
    return family(entry) in ("crash", "replies", "writes")


def blocks_later_steps(entry: t.Mapping[str, object]) -> bool:
    """Return whether a failure of this objective prevents the later steps of a run from finishing."""
    return family(entry) in ("crash", "writes")


def is_overloaded(missed: t.Sequence[Judgement]) -> bool:
    """Return whether the manager is overloaded: containers are missing and the scheduler is slow."""
    return {"containers-running", "scheduler-latency"} <= set(map(objective, missed))


def _explains(cause: Judgement, entry: Judgement, missed: t.Sequence[Judgement]) -> bool:
    kind, other = family(cause), family(entry)
    if kind == other:
        return True
    if objective(cause) in ("replicas-missing", "workers-kept"):
        return other == "containers"
    if kind == "crash":
        return other in _API_DEPENDENT
    if kind == "containers" and is_overloaded(missed):
        return other in _API_DEPENDENT
    if kind == "writes":
        return other in ("replies", "cleanup") or entry["id"] == "leaked-services"
    unanswered = sum(_unanswered_calls(one) for one in missed)
    if kind == "replies":
        # Releases up to 0.2 also counted each wrong reply as a timeout, so wrong replies can explain timeouts.
        failed_calls = bool(entry.get("at_least") or _unanswered_calls(entry))
        return other in ("calls", "reads") and failed_calls and 2 * (cause["value"] or 0) >= unanswered
    if kind == "calls":
        return other == "reads" or (other in _API_DEPENDENT and unanswered > 0)
    return False


def _unanswered_calls(entry: Judgement) -> float:
    if objective(entry) != "calls-answered" or (answered := entry.get("value")) is None:
        return 0.0
    return float((entry.get("limit") or 0) - answered)
