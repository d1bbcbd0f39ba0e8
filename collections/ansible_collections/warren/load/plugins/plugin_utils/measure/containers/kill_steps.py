# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the measurements of the steps that killed containers."""

from __future__ import annotations

from collections.abc import Sequence

from ....module_utils.generator.phases.faults.victims import PHASE, SIGKILL
from ....module_utils.records.measurements.containers import KillContainersResult, ReportedEnd
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT
from ....module_utils.records.sampling import SamplerResult
from ....module_utils.records.shapes import load


def kills(measurements: Measurements) -> dict[str, KillContainersResult]:
    """Return the measurements of each `kill_containers` step, by its key."""
    last = measurements.kill_containers
    return _separate_steps(measurements) or ({PHASE: last} if last.killed is not None else {})


def _separate_steps(measurements: Measurements) -> dict[str, KillContainersResult]:
    steps = measurements.steps.items()
    return {key: load(KillContainersResult, step) for key, step in steps if _is_kill(step)}


def _is_kill(step: dict[str, object]) -> bool:
    """A user's own tasks can report some of these names too. Every release has stored all four."""
    return {"killed", "unreplaced", "still_running", "time"} <= step.keys()


def with_exit_codes(measurements: Measurements, samplers: Sequence[SamplerResult]) -> Measurements:
    """Add to each step the exit code of the container that got SIGTERM. It is None if there was none, or unknown.

    Also count the ends that Warren listed with the wrong state.
    """
    if not kills(measurements):
        return measurements
    codes: dict[str | None, int | None] = {name: 0 for result in samplers for name in result._exits}  # hollow
    codes |= {name: code for result in samplers for name, _start, _end, code, _oom in result.containerd.lives}

    def with_exit_code(step: KillContainersResult) -> KillContainersResult:
        if "terminated" not in step:
            return step
        with_code = step | KillContainersResult(exit_code=codes.get(step.terminated))
        return with_code | _reported_ends(with_code)

    completed = measurements | Measurements(kill_containers=with_exit_code(measurements.kill_containers))
    if steps := _separate_steps(measurements):
        completed.steps = {**measurements.steps, **{key: with_exit_code(step) for key, step in steps.items()}}
    return completed


def checked_ends(step: KillContainersResult) -> list[ReportedEnd]:
    """Return the ends whose right state is known: those after SIGKILL, and one with code 0."""
    return [end for end in step.ends if end.signal == SIGKILL or step.exit_code == 0]


def misreported_ends(step: KillContainersResult) -> list[ReportedEnd]:
    return [end for end in checked_ends(step) if (end.state == "failed") != (end.signal == SIGKILL)]


def _reported_ends(step: KillContainersResult) -> KillContainersResult:
    checked, wrong = checked_ends(step), misreported_ends(step)
    if not checked:
        return KillContainersResult()
    return KillContainersResult(reported=len(checked), misreported=len(wrong), example=wrong[0].id if wrong else ABSENT)
