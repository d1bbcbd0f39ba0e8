# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the trials of Warren's features found."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ..figures import Figure, Moment, Seconds
from ..record import ABSENT, Record
from ..shapes import Doc

WORKS: t.Final = "works"
BROKEN: t.Final = "broken"
UNTESTED: t.Final = "not tested"


class FeatureCase(Record):
    """One thing that a feature should do."""

    feature: str
    claim: t.Annotated[str, Doc("What Warren should do.")]
    state: t.Literal["works", "broken", "not tested"]
    observed: t.Annotated[str, Doc("What happened instead, or why the case was not tested.")] = ABSENT
    stack: t.Annotated[Sequence[str], Doc("The panic that ended the node.")] = ABSENT
    defect: t.Annotated[str, Doc("The known defect that a failure shows.")] = ABSENT
    required: t.Annotated[bool, Doc("Whether v1.6.0 gets it right, so that no defect excuses a failure.")] = ABSENT

    @property
    def is_regression(self) -> bool:
        return self.state == BROKEN and bool(self.required)


class FeaturesResult(Record):
    """The cases of each trial. A trial leaves out those that an earlier failure makes pointless."""

    cases: Sequence[FeatureCase] = ABSENT
    broken: t.Annotated[Figure, Doc("The required cases that failed.")] = ABSENT
    started: Moment = ABSENT
    duration: Seconds = ABSENT

    def cases_of(self, feature: str) -> list[FeatureCase]:
        return [case for case in self.cases if case.feature == feature]
