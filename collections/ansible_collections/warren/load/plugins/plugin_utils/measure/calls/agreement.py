# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.agreement`` from the comparisons of the managers' records."""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils.records.cluster_view import ManagerRow
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.checks import Agreement
from ....module_utils.records.step import StepRecord
from ....module_utils.text.units import all_of, pluralize
from .final_checks import checks_in


def agreement_metrics(records: Iterable[StepRecord], managers: Iterable[ManagerRow]) -> Agreement:
    """Return the check with the most differing records. It is empty if no step compared the managers.

    Nothing is expected of those of the preflight's ``managers`` that did not answer it.
    """
    checks = [result.agreement for result in checks_in(records) if result.agreement]
    if not checks:
        return Agreement()
    worst = max(checks, key=_differing)
    differing = Figure(value=_differing(worst), unit="records", coverage=pluralize(len(worst.compared) + 1, "manager"))
    unreachable = {manager.name for manager in managers if not manager.reachable}
    if undecided := sorted({name for check in checks for name in check.undecided} - unreachable):
        differing |= Figure(complete=False, coverage=f"{all_of(undecided)} did not answer or catch up")
    elif not worst.compared and worst.refusing:
        differing.unjudged = "only the leader answers reads"
    elif not worst.compared:
        differing.value = None
    return worst | Agreement(differing=differing)


def _differing(check: Agreement) -> int:
    return max((row.records for row in check.differences), default=0)
