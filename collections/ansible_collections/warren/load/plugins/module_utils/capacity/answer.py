# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The answer of a capacity search, from the sizes that it tried. Pure. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.stats.growth import FEWEST_SIZES, Growth
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number

from .search import size_text

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

Data = dict[str, t.Any]

WARREN, GENERATOR, HOLLOW, CPU = "warren", "generator", "hollow-workers", "shared-cpu"
LIMITED_BY = {GENERATOR: "the generator", HOLLOW: "the hollow workers", CPU: "a shared CPU"}
# What can fail at a size, causes before their symptoms.
CAUSES = ("crash", "unreachable", "creates", "heartbeats", "nodes", "containers", "memory", "scheduler", "calls")
OF_WORKERS = ("heartbeats", "nodes", "containers")
NOT_FOR_LACK_OF_CPU = ("crash", "memory", "creates")
CPU_WAIT_LIMIT = 20.0  # percent of the time that a manager may wait for a CPU that other programs use
FITTED = {"latency_p50": "ms", "scheduler_time": "s", "memory": "MB", "cpu": "%"}
PREDICTED = ("memory", "cpu")
# For each size that the guide has a target for: the dimension that grows it, and the setting that fixes it otherwise.
TARGETS = {
    "nodes": ("nodes", "warren_load_workers"),
    "services": ("services", "warren_load_services"),
    "containers": ("replicas", "warren_load_replicas"),
}


class Failure(t.TypedDict):
    """One thing that failed at a size. ``of`` is WARREN, or a key of LIMITED_BY."""

    cause: str
    of: str
    evidence: str


def ranked(row: Mapping[str, t.Any]) -> list[Failure]:
    """The failures of a size, the deciding one first. A manager that was starved of CPU is not blamed."""
    failures: list[Failure] = sorted(row["failures"], key=lambda one: CAUSES.index(one["cause"]))
    # The wait is summed over threads, so a manager that uses several cores loses only its share of it on each.
    waited = (row.get("cpu_wait") or 0.0) / max(1.0, (row.get("cpu") or 0.0) / 100)
    if waited > CPU_WAIT_LIMIT:
        excuse = f", while a manager waited {waited:.0f} % of the time for a CPU that other programs used"
        failures = [
            Failure(cause=one["cause"], of=CPU, evidence=one["evidence"] + excuse)
            if one["of"] == WARREN and one["cause"] not in NOT_FOR_LACK_OF_CPU
            else one
            for one in failures
        ]
    return sorted(failures, key=lambda one: one["of"] != WARREN)


def bracket(rows: Sequence[Data]) -> tuple[Data | None, Data | None]:
    """The largest size that held, and the smallest that failed. A check for recovery counts for neither."""
    tried = [row for row in rows if not row["recovery"]]
    failed = min((row for row in tried if row["failures"]), key=lambda row: row["size"], default=None)
    held = [row for row in tried if not row["failures"] and (failed is None or row["size"] < failed["size"])]
    return max(held, key=lambda row: row["size"], default=None), failed


def concluded(search: Mapping[str, t.Any]) -> Data:
    """``search`` with what follows from its ``dimension``, ``sizes``, ``max_size``, ``ended`` and ``predict``."""
    held, failed = bracket(search["sizes"])
    failures = ranked(failed) if failed else []
    root: Mapping[str, t.Any] = failures[0] if failures else {}
    warrens = root.get("of") == WARREN
    found = {
        **search,
        "holds": held["size"] if held else 0 if warrens else None,
        "fails_at": failed["size"] if failed and warrens else None,
        "gave_out": root.get("of"),
        "cause": root.get("cause"),
        "evidence": [one["evidence"] for one in failures],
        "summary": _summary(search, held, failed, root),
    }
    return found | {name: _target(name, found, held, failed) for name in TARGETS} | _fitted(search)


def _summary(search: Mapping[str, t.Any], held: Data | None, failed: Data | None, root: Mapping[str, t.Any]) -> str:
    dimension = search["dimension"]
    holds = size_text(held["size"], dimension) if held else ""
    if failed is None:
        return f"holds at least {holds}; nothing failed" if held else "no size was measured"
    at = str(failed["size"]) if held else size_text(failed["size"], dimension)
    if root["of"] == WARREN:
        return f"{f'holds {holds},' if held else 'holds no size that was tried, and'} fails at {at}: {root['evidence']}"
    bound = f"holds at least {holds}" if held else "Warren's limit is unknown"
    return f"{bound}; at {at} the limit was {LIMITED_BY[root['of']]}, not Warren: {root['evidence']}"


def _target(name: str, found: Data, held: Data | None, failed: Data | None) -> Data:
    """How many nodes, services or containers the cluster carries, as the judge reads it."""
    dimension, setting = TARGETS[name]
    value = held[name] if held else found["holds"]
    carried: Data = {"value": value, "unit": name}
    if found["dimension"] != dimension:
        return carried | {"capped": setting} if held else {"value": None, "unit": name}
    if failed and found["fails_at"]:
        return carried | {"low": value, "high": failed[name] - 1, "coverage": f"limited by {found['cause']}"}
    if found["holds"] == found["max_size"]:
        return carried | {"capped": "warren_load_capacity_max"}
    return carried | {"low": value, "high": None, "at_least": True}


def fits(rows: Sequence[Data]) -> dict[str, Growth]:
    """The fit of each measurement that enough sizes have. Only sizes that held count: an overload follows no curve."""
    first_failure = next((place for place, row in enumerate(rows) if row["failures"]), len(rows))
    found = {}
    for name in FITTED:
        # A process does not give back at once what it took during an overload.
        usable = rows[:first_failure] if name == "memory" else rows
        points = [row for row in usable if not (row["failures"] or row["recovery"]) and (row[name] or 0) > 0]
        if len({row["size"] for row in points}) >= FEWEST_SIZES:
            found[name] = Growth([row["size"] for row in points], [row[name] for row in points])
    return found


def _fitted(search: Mapping[str, t.Any]) -> Data:
    curves, size = fits(search["sizes"]), search["predict"]
    growth = {
        name: {"exponent": _interval(curve.exponent, "1"), "superlinear": curve.superlinear}
        for name, curve in curves.items()
    }
    if not size:
        return {"growth": growth, "prediction": None}
    held = [row["size"] for row in search["sizes"] if not row["failures"]]
    values = {name: _interval(curves[name].at(size), FITTED[name]) if name in curves else None for name in PREDICTED}
    outside = not (held and min(held) <= size <= max(held))
    return {"growth": growth, "prediction": {"size": size, "extrapolated": outside, **values}}


def _interval(estimate: tuple[float, float, float], unit: str) -> Data:
    value, low, high = estimate
    return dict(number(value, unit, low=low, high=high))
