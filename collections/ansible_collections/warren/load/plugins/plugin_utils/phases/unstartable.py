# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `unstartable`, for the scorecard: watch containers that cannot start. See run/load/unstartable.py."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ...module_utils.api.images import UNSTARTABLE
from ...module_utils.generator.phases import unstartable
from ...module_utils.records.measurement import read
from ...module_utils.records.measurements.containers import UnstartableResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.text.units import pluralize
from ..measure.containers.start_reports import start_report_metrics
from ..measure.entries import Entry, main_fact
from ..results.model import Results
from ..settings.cluster_facts import SLEEP_IMAGE
from ..settings.model import Settings
from .base import Lines, Phase, Span
from .folding import FoldInput
from .step import Step, StepOptions


def _section(document: Results) -> Iterator[Entry]:
    step = document["measurements"].unstartable
    overdue, reported = step.overdue, step.reported
    if overdue is None or reported is None:
        return
    yield "Containers That Cannot Start"
    yield main_fact("Reported", f"{reported} of {reported + overdue} within {read(step.timeout)}s")


class Unstartable(Phase[UnstartableResult]):
    name = unstartable.PHASE
    title = "Try containers that cannot start"
    result = UnstartableResult
    module = "_unstartable"
    tasks = "phases/unstartable.yml"
    private = True
    resume = "never"
    sections = {name: _section}

    def is_possible(self, settings: Settings) -> bool:
        """Only the archive that the sandbox builds has the images."""
        return Path(settings["image_archive"]) == Path(settings["controller_dir"], SLEEP_IMAGE)

    def needs_running(self, step: Step) -> bool:
        return True

    def deadline(self, options: StepOptions) -> float:
        return unstartable.DEADLINE

    def estimate(self, options: StepOptions) -> Span:
        return unstartable.MIN_WATCH, unstartable.MIN_WATCH + unstartable.DRAIN_TIMEOUT

    def describe(self, options: StepOptions) -> Lines:
        yield "Tries", f"{pluralize(len(UNSTARTABLE), 'extra service')} whose containers cannot start"

    def fold(self, run: FoldInput) -> Measurements:
        record = next((record for record in run.of_phase(self.name) if record.measurements is not None), None)
        return Measurements(unstartable=start_report_metrics(record, run.seen.samplers)) if record else Measurements()
