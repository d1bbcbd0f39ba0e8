# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module of a step returns."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from .audit import StepAudit
from .call_counts import CallCounts
from .figures import Text
from .record import ABSENT, Record
from .run_containers import Reported, Retirement, RunContainers, Unreported


class FoundInContainerd(Record):
    """What a worker's containerd had of the images that cannot start."""

    images: Sequence[str]
    containers: Mapping[str, str]  # the state by id


class StepRecord(Record):
    """The result of a step. It is empty if the run never reached the step."""

    # None if the step failed. Its phase knows the type: see Phase.result_of().
    measurements: t.Optional[dict[str, object]] = ABSENT
    audit: StepAudit = ABSENT
    stopped: Text = ABSENT  # why the step ended before it was done
    problems: Sequence[str] = ABSENT
    retries: Mapping[str, int] = ABSENT
    rpcs: Mapping[str, CallCounts] = ABSENT
    _full_disk: bool = ABSENT  # of the generator

    # From Ansible and the controller.
    msg: str = ABSENT
    changed: bool = ABSENT
    failed: bool = ABSENT
    skipped: bool = ABSENT
    skipped_for: Text = ABSENT  # the id of the step after which a miss was certain that would spoil this one
    spoiled_by: str = ABSENT  # the objective of that miss, unless that step gave up on its containers
    unreachable: bool = ABSENT

    # From single phases.
    _acknowledged_at: Sequence[float] = ABSENT  # probe: the Unix times at which the canaries' writes were answered
    _stopping: Sequence[str] = ABSENT  # a rollout: the old containers whose stop the cleanup awaits
    _containerd: Mapping[str, FoundInContainerd] = ABSENT  # unstartable: by node
    _retired: Mapping[str, Retirement] = ABSENT  # cleanup: the containers that had to stop, by id
    _unreported: Unreported = ABSENT  # cleanup: those of them that Warren still lists as running
    _reported: Reported = ABSENT  # cleanup: until when Warren reported containers as running


class Returned(StepRecord):
    """The result of a step or the cleanup. StepRecord also reads that of preflight, whose ``containers`` are counts."""

    containers: RunContainers = ABSENT  # cleanup: the history of the run's containers
    _foreign_images: Sequence[str] = ABSENT  # cleanup: as in ClusterView
    _earlier: bool = ABSENT  # cleanup: whether the rest of that history is in run_containers.EARLIER_FILE
