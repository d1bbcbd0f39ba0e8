# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the answer from the cases of a worker's trial. See module_utils/generator/phases/worker_trials/."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from ....module_utils.text.units import pluralize
from .evidence import MeasuredRun, Sighting

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from ....module_utils.records.measurements.containers import TrialCase


class _Wording(t.NamedTuple):
    noun: str
    predicate: str
    """What the defect does, in all cases."""
    cases: Mapping[str, str]
    """The same, for each case."""


_WORDING = {
    known.COMMANDS.id: _Wording(
        "container",
        "lacked their service's command or environment",
        {
            "command": "lacked their service's command",
            "environment": "lacked their service's environment",
            "updated-command": "lacked their service's command after an update",
            "updated-environment": "lacked their service's environment after an update",
        },
    ),
    known.REPLY_SIZE.id: _Wording(
        "container",
        "failed to start or stop while the worker's list had 12 MB",
        {"rejected": "did not start or stop, because the worker rejected a list of 12 MB"},
    ),
    known.DATA_FOLDER.id: _Wording(
        "container",
        "failed to start with a relative --data-dir",
        {
            "relative": "failed to start with a relative --data-dir, while an absolute one worked",
            "manager": "would get a relative path from `cluster init`, which only `worker start` makes absolute",
        },
    ),
    known.ORPHANS.id: _Wording(
        "container",
        "ran on after their service was deleted",
        {
            "new": "of a service that was deleted soon after their start ran on",
            "replicated": "of a deleted replicated service ran on",
            "global": "of a deleted global service ran on",
        },
    ),
    known.FORGOTTEN_CONTAINERS.id: _Wording(
        "container",
        "stayed in containerd after an exit or a restart of the worker",
        {
            "completed": "stayed in containerd after an exit with code 0",
            "killed": "stayed in containerd after a kill",
            "unstarted": "stayed in containerd after a failed start",
            "retired-while-down": "that Warren retired while the worker was down stayed in containerd",
            "killed-while-down": "that ended while the worker was down stayed in containerd",
            "retired-after-restart": "that Warren retired after the worker's restart stayed in containerd",
            "killed-after-restart": "that ended after the worker's restart stayed in containerd",
        },
    ),
    known.STOP_REPORTS.id: _Wording(
        "stop",
        "went unreported",
        {"graceful": "after SIGTERM went unreported", "forced": "that needed SIGKILL went unreported"},
    ),
    known.EARLY_STOPS.id: _Wording(
        "container",
        "ran on after a stop during their start",
        {
            "scaled-pull": "ran on after a scale-down during their pull",
            "deleted-pull": "ran on after their service was deleted during their pull",
            "scaled-launch": "ran on after a scale-down between their creation and their launch",
            "deleted-launch": "ran on after their service was deleted between their creation and their launch",
        },
    ),
}
_PULLED_FOR = {"together": "that started together", "later": "of other services, once the image was there"}
# A few pulls in parallel, or one more to refresh the tag, are not one for each container.
MAX_PULLS_PER_CONTAINER = 0.5


def tried(run: MeasuredRun) -> Sighting | None:
    """Seen if any case showed the defect. Absent if none did, and the trial got through all of them."""
    trial = run.measurements.worker_trial
    if trial.defect == known.IMAGE_PULLS.id:
        sighting = _pulls(trial.cases)
    else:
        sighting = _counted(trial.cases, trial.tried or sum(case.of for case in trial.cases), _WORDING[trial.defect])
    if sighting.times:
        return run.at_usual_pace(sighting)
    if trial.obstacle:
        return Sighting(0, 0, "its trial began", doubt=trial.obstacle)
    return sighting if trial.cases and all(case.of for case in trial.cases) else None


def _counted(cases: Sequence[TrialCase], chances: int, wording: _Wording) -> Sighting:
    shown = [case for case in cases if case.count]
    if not shown:
        return Sighting(0, chances, f"0 of {pluralize(chances, wording.noun)} {wording.predicate}")
    clauses = [f"{case.count} of {pluralize(case.of, wording.noun)} {wording.cases[case.name]}" for case in shown]
    example = f"the container {shown[0].container}" if shown[0].container else ""
    return Sighting(min(chances, sum(case.count for case in shown)), chances, "; ".join(clauses), example=example)


def _pulls(cases: Sequence[TrialCase]) -> Sighting:
    """The cases count pulls, of which the first is needed."""
    repeated = sum(min(case.count, case.of) for case in cases if case.count > MAX_PULLS_PER_CONTAINER * case.of)
    clauses = [
        f"{pluralize(case.count, 'pull')} for {pluralize(case.of, 'container')} {_PULLED_FOR[case.name]}"
        for case in cases
    ]
    return Sighting(repeated, sum(case.of for case in cases), f"the registry got {', and '.join(clauses)}")
