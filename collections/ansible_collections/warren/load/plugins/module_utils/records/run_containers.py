# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the cleanup tells the controller about a run's containers, as Warren reported them. Times are Unix times."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from .figures import Moment, Whole
from .record import ABSENT, Record
from .unreadable import Unreadable

EARLIER_FILE = "earlier-containers.jsonl.gz"  # in the run's folder, with an EarlierContainers on each line

Period = tuple[float, t.Optional[float]]  # its end is None if it never ended


class ServiceRow(Record):
    """A ServiceLog as the cleanup returns it. A Unix time is None if it is unknown, or has not come."""

    id: str = ABSENT
    name: str = ABSENT
    sent: Moment = ABSENT  # when the create was sent
    replicas: Whole = ABSENT
    deleted: Moment = ABSENT
    ids: Sequence[str] = ABSENT
    running: Sequence[tuple[float, int]] = ABSENT
    probe: bool = ABSENT
    failing: bool = ABSENT  # whether its containers are expected to fail
    rollouts: Sequence[tuple[float, Moment, int]] = ABSENT
    retired: Sequence[str] = ABSENT


class ContainerTimes(Record):
    """When the polls saw each container change, by container id."""

    came: Mapping[str, float] = ABSENT  # its record first appeared
    ended: Mapping[str, float] = ABSENT  # it was first seen to have ended or disappeared
    ran: Mapping[str, float] = ABSENT  # an ended container was last seen running


class RunContainers(Record):
    """The history of the run's services and containers."""

    time: Moment = ABSENT  # when Warren was last polled
    running: Sequence[str] = ABSENT  # the containers that were running then
    services: Sequence[ServiceRow] = ABSENT
    records: ContainerTimes = ABSENT
    nodes: Sequence[str] = ABSENT  # the nodes that had any of the containers
    excused: Mapping[str, Period] = ABSENT  # when a container may end and be missing, by id
    killed: Sequence[str] = ABSENT  # the containers that a step killed
    unreadable: Sequence[Unreadable] = ABSENT


class Reported(Record):
    """Until when Warren reported each container as running."""

    # By container: its node, the last poll that showed it running, and the first that showed its unrequested end.
    containers: Mapping[str, tuple[str, t.Optional[float], t.Optional[float]]] = ABSENT
    silences: Mapping[str, Sequence[Period]] = ABSENT  # by node, when the run kept it from sending heartbeats


class EarlierContainers(Record):
    """A part of RunContainers and Reported: some services that went long before the cleanup."""

    containers: RunContainers
    reported: Reported

    def add_to(self, containers: RunContainers, reported: Reported) -> None:
        """Extend the two records in place."""
        _extend(containers, self.containers)
        _extend(reported, self.reported)


def _extend(whole: dict[str, t.Any], part: dict[str, t.Any]) -> None:
    for key, value in part.items():
        if whole.get(key) is None:
            whole[key] = value
        elif isinstance(value, Record):
            _extend(whole[key], value)
        elif isinstance(value, dict):
            whole[key].update(value)
        else:
            whole[key].extend(value)


class Retirement(Record):
    """A container that Warren no longer wants, and that must have stopped by the time ``due``."""

    node: str
    service: str
    wanted_until: float  # the time of its retirement, or of the fault that led to it
    since: float  # from when its worker could have learnt of the retirement
    due: float


class Unreported(Record):
    """The retired containers that Warren still listed as running at the time ``at``, after they were due."""

    at: Moment = ABSENT
    ids: Sequence[str] = ABSENT
