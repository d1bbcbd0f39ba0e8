# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The section of the reports on a capacity search. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.capacity.answer import FITTED, LIMITED_BY, PREDICTED, ranked
from ansible_collections.warren.load.plugins.module_utils.capacity.search import DIMENSIONS, size_text
from ansible_collections.warren.load.plugins.module_utils.stats.growth import FEWEST_SIZES
from ansible_collections.warren.load.plugins.module_utils.units import number, quantity

from .entries import Entry, fact
from .model import Fact, Table

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

NAMES = {
    "latency_p50": "median latency",
    "scheduler_time": "scheduler time",
    "memory": "manager memory",
    "cpu": "manager CPU",
}
COLUMNS = {
    "latency_p50": "p50 ms",
    "latency_p99": "p99 ms",
    "scheduler_time": "Sched. s",
    "memory": "MB",
    "cpu": "CPU %",
}


def entries(document: Mapping[str, t.Any]) -> Iterator[Entry]:
    """The answer, how the measurements grow, and a row for each size."""
    search = document["measurements"].get("capacity") or {}
    if "sizes" not in search:
        return
    yield "Capacity"
    yield fact("Result", search["summary"])
    for text in search["evidence"][1:]:
        yield fact("Also at that size", text)
    if search["ended"]:
        yield Fact("Search ended early", search["ended"], "warning")
    yield fact("Faster than linear", _growth(search["growth"]))
    if predicted := search["prediction"]:
        kind = "extrapolated" if predicted["extrapolated"] else "interpolated"
        estimates = "; ".join(_estimate(name, predicted[name]) for name in PREDICTED if predicted[name])
        estimates = (
            estimates
            or f"unknown, because these figures were measured at fewer than {FEWEST_SIZES} of the sizes that held"
        )
        yield fact(f"At {size_text(predicted['size'], search['dimension'])} ({kind})", estimates)
    rows = tuple(
        (str(row["size"]), *("–" if row[name] is None else number(row[name]) for name in COLUMNS), outcome(row))
        for row in search["sizes"]
    )
    columns = (DIMENSIONS[search["dimension"]].capitalize(), *COLUMNS.values(), "Outcome")
    yield Table(columns, rows, (9, 8, 8, 9, 6, 7, 0))


def outcome(row: Mapping[str, t.Any]) -> str:
    """What became of a size, in a few words."""
    if not row["failures"]:
        return "recovered" if row["recovery"] else "holds"
    root = ranked(row)[0]
    return f"{'not recovered' if row['recovery'] else 'fails'}: {LIMITED_BY.get(root['of'], root['cause'])}"


def exponent_text(exponent: Mapping[str, t.Any]) -> str:
    """``size^1.9 (1.7 to 2.1)``."""
    return f"size^{number(exponent['value'])} ({number(exponent['low'])} to {number(exponent['high'])})"


def _growth(growth: Mapping[str, t.Any]) -> str:
    if not growth:
        return f"unknown, because fewer than {FEWEST_SIZES} sizes held"
    faster = [
        f"{NAMES[name]}, as {exponent_text(one['exponent'])}" for name, one in growth.items() if one["superlinear"]
    ]
    return "; ".join(faster) or "nothing that the data shows"


def _estimate(name: str, estimate: Mapping[str, t.Any]) -> str:
    interval = f"{number(estimate['low'])} to {number(estimate['high'])}"
    return f"{NAMES[name]} {quantity(estimate['value'], FITTED[name])} ({interval})"
