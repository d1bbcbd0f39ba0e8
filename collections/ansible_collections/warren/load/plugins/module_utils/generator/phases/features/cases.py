# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect what the trial of one feature finds."""

from __future__ import annotations

import typing as t

from ....records.measurements.features import BROKEN, UNTESTED, WORKS, FeatureCase
from ....records.record import ABSENT

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from ....api.features import Feature
    from ....api.known_defects import Defect


class UntestedError(Exception):
    """Something that a trial needs, but does not judge, did not happen. The message is a clause."""


class Cases:
    """In each method, ``failure`` says what went wrong, or is "". It returns whether the case works."""

    def __init__(self, feature: Feature) -> None:
        self.feature = feature
        self.rows: list[FeatureCase] = []

    def require(self, claim: str, failure: str, *, shows: Defect | None = None) -> bool:
        """Record what v1.6.0 gets right. A failure also ``shows`` the defect whose half-done fix would break it."""
        self._add(claim, failure, shows).required = True
        return not failure

    def known(self, claim: str, failure: str, defect: Defect | None = None, stack: Sequence[str] = ()) -> bool:
        """Record what v1.6.0 gets wrong. A failure shows the feature's own defect, unless another is given."""
        self._add(claim, failure, defect or self.feature.defect).stack = stack or ABSENT
        return not failure

    def untested(self, reason: str, claim: str = "") -> None:
        self._add(claim or self.feature.junit_name, reason, None).state = UNTESTED

    def doubt(self, reason: str) -> None:
        """Withdraw the failures, because they have another explanation."""
        for row in (row for row in self.rows if row.state == BROKEN):
            row.state, row.observed = UNTESTED, reason

    def _add(self, claim: str, failure: str, defect: Defect | None) -> FeatureCase:
        row = FeatureCase(feature=self.feature.id, claim=claim, state=BROKEN if failure else WORKS)
        row.observed, row.defect = failure or ABSENT, defect.id if defect else ABSENT
        self.rows.append(row)
        return row
