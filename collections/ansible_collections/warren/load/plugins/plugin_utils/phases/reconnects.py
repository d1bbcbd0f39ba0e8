# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `reconnects`, for the reproducer of `reconnect`: time a worker's attempts. See run/load/reconnects.py."""

from __future__ import annotations

from ...module_utils.api.timers import LONG_BACK_OFF
from ...module_utils.records.measurements.provoked import ReconnectsResult
from ...module_utils.records.measurements.tree import Measurements
from .base import Lines, Phase, Span
from .folding import FoldInput
from .step import StepOptions

WATCH_SECONDS = 90.0


class Reconnects(Phase[ReconnectsResult]):
    name = "reconnects"
    title = "Time the worker's attempts to reconnect"
    result = ReconnectsResult
    tasks = "phases/reconnects.yml"
    private = True
    beside = "never"
    resume = "never"

    def estimate(self, options: StepOptions) -> Span:
        return LONG_BACK_OFF, WATCH_SECONDS

    def describe(self, options: StepOptions) -> Lines:
        yield "Times", "the worker's attempts to reach its dead manager"

    def fold(self, run: FoldInput) -> Measurements:
        results = self.results_in(run)
        return Measurements(reconnects=results[-1]) if results else Measurements()
