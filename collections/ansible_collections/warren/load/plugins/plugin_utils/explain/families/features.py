# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of the objective `features-work`."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.api.features import FEATURES
from ....module_utils.records.measurements.features import UNTESTED
from ..findings.evidence import Evidence, Finding, about

OBJECTIVE = "features-work"


@about("features")
def broken_features(evidence: Evidence) -> Iterator[Finding]:
    for feature in FEATURES.values():
        cases = evidence.measurements.features.cases_of(feature.id)
        if broken := [case.observed for case in cases if case.is_regression]:
            details = [f"Also, {observed}." for observed in broken[1:]]
            sentence = f"{feature.label}: {broken[0]}"
            yield Finding(f"broken-{feature.id}", "problem", sentence, objective=OBJECTIVE, details=details)
        elif untested := next((case for case in cases if case.state == UNTESTED), None):
            yield Finding(
                f"untested-{feature.id}", "problem", f"{feature.label}: not tested, because {untested.observed}"
            )
