# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure a run. If a part of what it recorded trips a bug, measure the rest, so that its results can be written."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from ...display.bugs import BUGS, bug_message
from ...results.model import Outcome
from ..collected_measurements import CollectedMeasurements
from .fold import Recorded


class Measured(t.NamedTuple):
    collected: CollectedMeasurements
    outcome: Outcome
    bug: str = ""  # why a part is missing, in which case the run must not be judged


def measure(collected: CollectedMeasurements) -> Measured:
    try:
        return Measured(collected, _outcome(collected.recorded))
    except BUGS as error:
        return _salvage(collected, bug_message(error))


def _outcome(recorded: Recorded) -> Outcome:
    outcome = recorded.measure()
    load(Outcome, outcome)  # the `report` module would refuse another shape
    return outcome


def _salvage(collected: CollectedMeasurements, bug: str) -> Measured:
    """Add the modules' results one by one, and then the samples. Each that cannot be used fails its phase."""
    steps = collected.steps
    step_ids = {step["key"]: step["id"] for step in steps}
    usable, broken, left_out = Recorded(steps, {}, {}), collected.failures, []
    for key, result in collected.results.items():
        try:
            extended = dataclasses.replace(usable, records={**usable.records, key: load(StepRecord, result)})
            _outcome(extended)
            usable = extended
        except BUGS as error:
            left_out.append(key)
            _add_error(broken, step_ids.get(key, key), error)
    collected = collected.without(left_out)
    try:
        return Measured(collected, _outcome(dataclasses.replace(collected.recorded, broken=broken)), bug)
    except BUGS as error:
        _add_error(broken, "resources", error)
    return Measured(collected, _outcome(dataclasses.replace(usable, broken=broken)), bug)


def _add_error(broken: dict[str, str], phase: str, error: Exception) -> None:
    broken[phase] = f"{broken.get(phase, '')} {bug_message(error)}".lstrip()
