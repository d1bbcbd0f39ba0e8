# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.agreement`` from the comparisons of the managers' records."""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils.records.measurement import require, rows_at, texts_at, tree_at
from ....module_utils.records.step import StepRecord
from ....module_utils.text.units import all_of, pluralize
from ...results.model import Measurements


def agreement_metrics(records: Iterable[StepRecord]) -> Measurements:
    """Return the check with the most differing records, or {} if no step compared the managers."""
    records = list(records)
    checks = [check for record in records if (check := tree_at(record, "measurements.agreement"))]
    if not checks:
        return {}
    worst_check = max(checks, key=_differing)
    compared_managers = texts_at(worst_check, "compared")
    differing: Measurements = {
        "value": _differing(worst_check),
        "unit": "records",
        "coverage": pluralize(len(compared_managers) + 1, "manager"),
    }
    # Only the preflight's record lists managers. Nothing is expected of one that did not answer it.
    managers = (manager for record in records for manager in rows_at(record, "managers"))
    unreachable = {manager.get("name") for manager in managers if not manager.get("reachable")}
    if undecided := sorted({name for check in checks for name in texts_at(check, "undecided")} - unreachable):
        differing |= {"complete": False, "coverage": f"{all_of(undecided)} did not answer or catch up"}
    elif not compared_managers and worst_check["refusing"]:
        differing["unjudged"] = "only the leader answers reads"
    elif not compared_managers:
        differing["value"] = None
    return worst_check | {"differing": differing}


def _differing(check: Measurements) -> int:
    return max((int(require(row, "records")) for row in rows_at(check, "differences")), default=0)
