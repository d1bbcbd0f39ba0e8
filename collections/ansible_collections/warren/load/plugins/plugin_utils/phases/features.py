# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `features`, for the scorecard: try all features of a hybrid node, or the one of a reproducer's defect."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.api import features
from ...module_utils.generator.phases.features import trials
from ...module_utils.node.system import addresses
from ...module_utils.records.measurements.features import FeaturesResult
from ..measure.entries import Entry, fact
from ..measure.sightings.features import observed_text
from ..results.model import Results
from .base import Arguments, Phase, Span
from .step import StepOptions
from .worker_trial import node_arguments


def _section(document: Results) -> Iterator[Entry]:
    if cases := document["measurements"].features.cases:
        yield "Features"
    for case in cases:
        detail = f": {observed_text(case)}" if case.observed else ""
        yield fact(features.FEATURES[case.feature].label, f"{case.claim}: {case.state}{detail}")


class Features(Phase[FeaturesResult]):
    name = trials.PHASE
    title = "Try the features"
    result = FeaturesResult
    module = "_features"
    tasks = "phases/features.yml"
    private = True
    beside = "never"
    resume = "never"
    sections = {name: _section}

    def arguments(self, options: StepOptions) -> Arguments:
        return node_arguments(options, "manager") | {
            "features": [feature.id for feature in features.to_try(options["_reproduces"])],
            "address": addresses.parse(options["managers"][0]["api_address"]).host,
        }

    def deadline(self, options: StepOptions) -> float:
        return trials.DEADLINE

    def estimate(self, options: StepOptions) -> Span:
        spans = [trials.TRIALS[feature.id].seconds for feature in features.to_try(options["_reproduces"])]
        return max(low for low, _high in spans), max(high for _low, high in spans)
