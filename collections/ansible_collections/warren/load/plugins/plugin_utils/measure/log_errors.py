# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say which step or known defect explains each error in the logs of a run."""

from __future__ import annotations

import typing as t

from ...module_utils.api import known_defects as known
from ...module_utils.node.sampler import error_kinds as kinds
from ...module_utils.records.measurements.processes import ErrorGroup, ProcessLog, ProcessRow
from ...module_utils.records.measurements.resources import Resources
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.record import ABSENT
from .containers.kill_steps import kills

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence


_UNSTARTABLE = "unstartable"
_DEFECT_BY_KIND = {
    kinds.STOP_RACE: known.STOP_REPORTS.id,
    kinds.EXITED: known.FORGOTTEN_CONTAINERS.id,
    kinds.NOT_DELETED: known.FORGOTTEN_CONTAINERS.id,
}


class _Step(t.NamedTuple):
    """A step of the run explains these kinds of error, for these containers."""

    key: str
    kinds: Collection[str]
    containers: Collection[str]


def attributed(measurements: Measurements, fixed: Collection[str]) -> Resources:
    """Return ``resources``, in which each group of errors names the ``step`` or ``defect`` that explains it, if any.

    A defect explains nothing if it is listed as fixed, or the run found it absent.
    """
    steps = list(_steps(measurements))
    absent = {defect for defect, row in measurements.defects.items() if row.state == known.ABSENT}
    defect_by_kind = {kind: defect for kind, defect in _DEFECT_BY_KIND.items() if defect not in {*fixed, *absent}}

    def with_causes(row: ProcessRow) -> ProcessRow:
        merged = _merged([_with_cause(group, steps, defect_by_kind) for group in row.log.error_groups])
        return row | ProcessRow(log=row.log | ProcessLog(error_groups=merged)) if merged else row

    resources = measurements.resources
    return resources | Resources(
        managers=list(map(with_causes, resources.managers)) or ABSENT,
        workers=list(map(with_causes, resources.workers)) or ABSENT,
        others=list(map(with_causes, resources.others)) or ABSENT,
    )


def groups(row: ProcessRow) -> Sequence[ErrorGroup]:
    """Return the groups of a process's errors, in the order of their first lines."""
    return row.log.error_groups or [ErrorGroup(kind="", count=row.log.error, first=row.log.first_error or "")]


def first_unexplained(row: ProcessRow) -> str:
    """Return a process's first error that no step or known defect explains, or ""."""
    return next((group.first for group in groups(row) if not (group.step or group.defect)), "")


def unexplained(sampled: Sequence[ErrorGroup], measurements: Measurements) -> list[ErrorGroup]:
    """Return those of a sampler's groups that no step or known defect explains. attributed() has decided that."""
    decided = (group for row in measurements.resources.nodes for group in row.log.error_groups)
    steps, defect_by_kind = list(_steps(measurements)), {group.kind: group.defect for group in decided if group.defect}
    with_causes = (_with_cause(group, steps, defect_by_kind) for group in sampled)
    return [group for group in with_causes if not (group.step or group.defect)]


def _steps(measurements: Measurements) -> Iterator[_Step]:
    for key, step in kills(measurements).items():
        victims = {end.id for end in step.ends} | {container.id for container in step.missing}
        yield _Step(key, (kinds.EXITED,), victims)
    # The step also removes its containers from containerd.
    explained_kinds = kinds.FAILED_START, kinds.MISSING, kinds.STOP_RACE, kinds.EXITED, kinds.NOT_DELETED
    yield _Step(_UNSTARTABLE, explained_kinds, set(measurements.unstartable.container_ids))


def _with_cause(group: ErrorGroup, steps: Sequence[_Step], defect_by_kind: Mapping[str, str]) -> ErrorGroup:
    for step in steps:
        if group.kind in step.kinds and group.container in step.containers:
            return group | ErrorGroup(step=step.key)
    return group | ErrorGroup(defect=defect_by_kind.get(group.kind, ABSENT))


def _merged(sampled: Sequence[ErrorGroup]) -> list[ErrorGroup]:
    """Merge the groups that differ only in their container, so that the results do not grow with the containers."""
    merged: dict[tuple[str, ...], ErrorGroup] = {}
    for group in sampled:
        total = merged.setdefault((group.peer, group.kind, group.step, group.defect), group | ErrorGroup(count=0))
        total.container = total.at = ABSENT
        total.count = (total.count or 0) + (group.count or 0)
    return list(merged.values())
