# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the answers from the trials of features. See module_utils/generator/phases/features/."""

from __future__ import annotations

from functools import partial

from ....module_utils.api import features
from ....module_utils.api.known_defects import DEFECTS, Defect
from ....module_utils.records.measurements.features import BROKEN, WORKS, FeatureCase
from ....module_utils.text.units import pluralize
from .evidence import MeasuredRun, Rule, Sighting


def observed_text(case: FeatureCase) -> str:
    """Return what happened in a case, with the node's last words and the place of its panic."""
    return ": ".join([case.observed, " in ".join(case.stack[:2])] if case.stack else [case.observed])


def seen(defect: Defect, run: MeasuredRun) -> Sighting | None:
    cases = [case for case in run.measurements.features.cases if case.defect == defect.id]
    broken = [case for case in cases if case.state == BROKEN]
    return run.at_usual_pace(Sighting(len(broken), len(cases), observed_text(broken[0]))) if broken else None


def _tried(defect: Defect, run: MeasuredRun) -> Sighting | None:
    """Seen if one of the defect's cases is broken. Absent if all cases of its feature work."""
    cases = run.measurements.features.cases_of(features.OF_DEFECT[defect.id].id)
    if (sighting := seen(defect, run)) or not cases:
        return sighting
    if other := next((case for case in cases if case.state != WORKS), None):
        return Sighting(
            0, 0, "its trial began", doubt="another case failed" if other.state == BROKEN else other.observed
        )
    return Sighting(0, len(cases), f"{pluralize(len(cases), 'case')} tried, none broken")


RULES: dict[Defect, Rule] = {DEFECTS[name]: partial(_tried, DEFECTS[name]) for name in features.OF_DEFECT}
