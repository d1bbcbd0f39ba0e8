# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `worker_trial`, for reproducers: provoke the defect of the worker after which the scenario file is named."""

from __future__ import annotations

from pathlib import Path

from ...module_utils.generator.phases.worker_trials import trial
from ...module_utils.records.figures import Figure
from ...module_utils.records.measurements.containers import WorkerTrialResult
from ...module_utils.records.measurements.processes import ProcessRow
from ...module_utils.records.measurements.resources import Resources
from ...module_utils.records.measurements.tree import Measurements
from ..paths import COLLECTION
from .base import Arguments, Phase, Span
from .folding import FoldInput
from .step import StepOptions


class WorkerTrial(Phase[WorkerTrialResult]):
    name = trial.PHASE
    title = "Provoke a defect of the worker"
    result = WorkerTrialResult
    module = "_worker_trial"
    tasks = "phases/worker_trial.yml"
    private = True
    beside = "never"
    resume = "never"

    def arguments(self, options: StepOptions) -> Arguments:
        return node_arguments(options, "worker") | {"defect": _defect(options)}

    def deadline(self, options: StepOptions) -> float:
        return trial.DEADLINE

    def estimate(self, options: StepOptions) -> Span:
        return trial.TRIALS[_defect(options)].seconds

    def fold(self, run: FoldInput) -> Measurements:
        """Do not count the trial's own restarts of the worker as crashes."""
        kills, resources = run.measurements.worker_trial.worker_kills, run.measurements.resources
        if not (kills and resources.ended):
            return Measurements()
        workers = [row | ProcessRow(restarts=max(0, (row.restarts or 0) - kills)) for row in resources.workers]
        exits = sum(bool(row.ended or row.restarts) for row in (*resources.managers, *workers))
        return Measurements(
            resources=resources | Resources(workers=workers, ended=resources.ended | Figure(value=exits))
        )


def _defect(options: StepOptions) -> str:
    return Path(options["scenario_file"]).stem


def node_arguments(options: StepOptions, kind: str) -> Arguments:
    """Return what a trial on the host of the sandbox's first node of this kind needs."""
    processes = (process for sampler in options["samplers"] for process in sampler["processes"])
    node = next(process for process in processes if process["kind"] == kind)
    return {
        "image": options["images"][0],
        "pid_file": node["pid_file"],
        "log_file": node["log_file"],
        "containerd_config": str(Path(COLLECTION, "roles/containerd/files/containerd.toml")),
    }
