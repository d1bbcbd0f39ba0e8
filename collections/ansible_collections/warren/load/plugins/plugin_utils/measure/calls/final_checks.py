# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the results of the final checks among those of a run's steps."""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils.records.measurements.services import CleanupResult
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord

UNREADABLE = "unreadable records in the run's journal"  # the coverage of a count that such records leave incomplete


def checks_in(records: Iterable[StepRecord]) -> list[CleanupResult]:
    """Return the results of the cleanup and of the steps that ran the final checks, in order."""
    results = (record.measurements or {} for record in records)
    return [load(CleanupResult, result) for result in results if _has_checks(result)]


def _has_checks(result: dict[str, object]) -> bool:
    """A user's step may give a number either name."""
    return isinstance(result.get("invariants") or result.get("read_back"), dict)
