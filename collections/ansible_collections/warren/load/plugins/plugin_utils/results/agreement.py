# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.agreement`` from the comparisons of the managers' records. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.warren.load.plugins.module_utils.units import all_of, pluralize

from .measurement import require, rows_at, texts_at, tree_at
from .model import Measurements, Record


def agreement_metrics(records: Iterable[Record]) -> Measurements:
    """Return the check with the most differing records, or {} if no step compared the managers."""
    records = list(records)
    checks = [check for record in records if (check := tree_at(record, "measurements.agreement"))]
    if not checks:
        return {}
    worst = max(checks, key=_differing)
    compared = texts_at(worst, "compared")
    count: Measurements = {
        "value": _differing(worst),
        "unit": "records",
        "coverage": pluralize(len(compared) + 1, "manager"),
    }
    # Only the preflight's record lists managers. Nothing is expected of one that did not answer it.
    managers = (manager for record in records for manager in rows_at(record, "managers"))
    absent = {manager.get("name") for manager in managers if not manager.get("reachable")}
    if undecided := sorted({name for check in checks for name in texts_at(check, "undecided")} - absent):
        count |= {"complete": False, "coverage": f"{all_of(undecided)} did not answer or catch up"}
    elif not compared and worst["refusing"]:
        count["unjudged"] = "only the leader answers reads"
    elif not compared:
        count["value"] = None
    return worst | {"differing": count}


def _differing(check: Measurements) -> int:
    return max((int(require(row, "records")) for row in rows_at(check, "differences")), default=0)
