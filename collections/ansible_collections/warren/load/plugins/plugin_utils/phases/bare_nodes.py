# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `bare_nodes`, for the reproducer of `register-crash`: register nodes without resources."""

from __future__ import annotations

from ...module_utils.generator.phases import bare_nodes
from ...module_utils.records.measurements.provoked import BareNodesResult
from .base import Arguments, Lines, Phase, Span
from .step import StepOptions


class BareNodes(Phase[BareNodesResult]):
    name = bare_nodes.PHASE
    title = "Register nodes without resources"
    result = BareNodesResult
    module = "_bare_nodes"
    private = True
    beside = "never"
    resume = "never"

    def arguments(self, options: StepOptions) -> Arguments:
        return {"own_cluster": options["founded_cluster"]}

    def deadline(self, options: StepOptions) -> float:
        return bare_nodes.DEADLINE

    def estimate(self, options: StepOptions) -> Span:
        return 0.0, bare_nodes.WATCH_SECONDS

    def describe(self, options: StepOptions) -> Lines:
        yield "Registers", "nodes without resources, which can crash the manager"
