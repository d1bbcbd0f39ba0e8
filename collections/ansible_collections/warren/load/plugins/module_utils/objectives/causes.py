# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Group a run's missed objectives by their likely cause. Pure functions. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from .model import Judgement

# Maps each family of related objectives to the prefixes of their ids. Causes are listed before their symptoms.
FAMILIES = {
    "crash": ("process-stability",),
    "writes": ("writes-applied", "lost-writes"),
    "replies": ("wrong-replies",),
    "refusals": ("calls-refused",),
    "failover": ("writes-recovered", "failover-", "write-outage", "read-outage", "wrong-target"),
    "calls": ("calls-answered", "api-latency", "write-latency", "list-average", "request-rate", "looks-answered"),
    "reads": ("reads-during",),
    "creates": ("failed-creations", "service-creation", "create-p99", "churn-failures"),
    "workers": ("worker-undetected", "worker-detection", "replicas-", "workers-back"),
    "containers": (
        *("containerd-", "containers-died", "containers-stable", "containers-running", "containers-stopped"),
        *("load-held", "schedule", "start-p99"),
    ),
    "rollout": ("scale-converged", "update-"),
    "memory": ("manager-memory", "worker-memory", "memory-", "goroutines-plateau", "files-plateau"),
    "leaks": ("leaked-", "failed-records"),
    "capacity": ("capacity-",),
    "cleanup": ("no-leftover", "left-on-hosts", "delete-p99"),
}
_API_DEPENDENT = ("calls", "reads", "creates", "containers", "cleanup", "refusals")


def family(entry: t.Mapping[str, object]) -> str:
    """Return the name of the family of related objectives that this one belongs to, or its own id if there is none."""
    name = str(entry.get("id"))
    return next((found for found, prefixes in FAMILIES.items() if name.startswith(prefixes)), name)


def group_by_cause(missed: t.Sequence[Judgement], leading: str = "") -> list[list[Judgement]]:
    """Group missed objectives by their likely cause.

    In each group, the first objective is the cause and the rest are its symptoms. Root causes are listed first.
    The objective with the id ``leading`` is known to be a cause, and follows only a crash or a lost write.
    """
    prefixes = [prefix for known in FAMILIES.values() for prefix in known]
    if _is_overloaded(missed):
        prefixes.insert(prefixes.index(FAMILIES["calls"][0]), "containers-running")
    if leading:
        prefixes.insert(prefixes.index(FAMILIES["replies"][0]), leading)
    groups: list[list[Judgement]] = []
    for entry in sorted(missed, key=lambda one: _rank(str(one["id"]), prefixes)):
        group = next((group for group in groups if _explains(group[0], entry, missed)), None)
        if group is None:
            groups.append([entry])
        else:
            group.append(entry)
    return groups


def is_root_cause(entry: t.Mapping[str, object]) -> bool:
    """Return whether this objective is a root cause: if it fails, other objectives fail as a result."""
    return family(entry) in ("crash", "replies", "writes")


def blocks_later_steps(entry: t.Mapping[str, object]) -> bool:
    """Return whether a failure of this objective prevents the later steps of a run from finishing."""
    return family(entry) in ("crash", "writes")


def _is_overloaded(missed: t.Sequence[Judgement]) -> bool:
    """Return whether the manager is overloaded: containers are missing and the scheduler is slow."""
    return {"containers-running", "scheduler-latency"} <= {entry["id"] for entry in missed}


def _rank(name: str, prefixes: list[str]) -> int:
    return next((place for place, prefix in enumerate(prefixes) if name.startswith(prefix)), len(prefixes))


def _explains(cause: Judgement, entry: Judgement, missed: t.Sequence[Judgement]) -> bool:
    kind, other = family(cause), family(entry)
    if kind == other:
        return True
    if kind == "workers" and cause["id"] == "replicas-missing":
        return other == "containers"
    if kind == "crash":
        return other in _API_DEPENDENT
    if kind == "containers" and _is_overloaded(missed):
        return other in _API_DEPENDENT
    if kind == "writes":
        return other in ("replies", "cleanup") or entry["id"] == "leaked-services"
    if kind == "refusals":
        return "DeleteService" in str(cause["note"]) and (other == "cleanup" or entry["id"] == "leaked-services")
    unanswered = sum(_unanswered_calls(one) for one in missed)
    if kind == "replies":
        # Releases up to 0.2 also counted each wrong reply as a timeout, so wrong replies can explain timeouts.
        failed_calls = bool(entry.get("at_least") or _unanswered_calls(entry))
        return other in ("calls", "reads") and failed_calls and 2 * (cause["value"] or 0) >= unanswered
    if kind == "calls":
        return other == "reads" or (other in _API_DEPENDENT and unanswered > 0)
    return False


def _unanswered_calls(entry: Judgement) -> float:
    if not str(entry["id"]).startswith("calls-answered") or (answered := entry.get("value")) is None:
        return 0.0
    return float((entry.get("limit") or 0) - answered)
