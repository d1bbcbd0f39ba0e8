# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases that change services."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ..figures import (
    CallCount,
    ContainerCount,
    Counts,
    Figure,
    MillisecondsSpread,
    Moment,
    Seconds,
    SecondsFigure,
    ServiceCount,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit


class RolloutResult(Record):
    """How services converged after a change. The bounds of its figures allow for what fell between two polls."""

    unplaced_for: Seconds = ABSENT
    services: ServiceCount = ABSENT
    unconverged: ServiceCount = ABSENT
    services_down: t.Annotated[Figure, Unit("services")] = ABSENT
    cpu_shortage: str = ABSENT
    before: ContainerCount = ABSENT
    desired: ContainerCount = ABSENT
    running: ContainerCount = ABSENT
    updated: ContainerCount = ABSENT
    retired: ContainerCount = ABSENT
    not_stopped: ContainerCount = ABSENT
    stops_checked: t.Annotated[Seconds, Doc("When not_stopped was counted, if that was after the step.")] = ABSENT
    fewest_available: t.Annotated[Figure, Unit("containers")] = ABSENT
    most_unavailable: t.Annotated[Figure, Unit("containers")] = ABSENT
    time: SecondsFigure = ABSENT
    downtime: SecondsFigure = ABSENT
    resolution: SecondsFigure = ABSENT
    duration: Seconds = ABSENT
    refused: CallCount = ABSENT
    causes: Counts = ABSENT
    request_time: MillisecondsSpread = ABSENT
    started: Moment = ABSENT


class ScaleResult(RolloutResult):
    """A change of the number of replicas."""


class RollingUpdateResult(RolloutResult):
    """A change of the image."""

    images: Sequence[str] = ABSENT
    same_image: bool = ABSENT
    old_image: t.Annotated[ServiceCount, Doc("The services whose new replicas have the previous image.")] = ABSENT

    @property
    def ended_outdated(self) -> bool:
        """Whether Warren had nothing left to do, although it left the old image in some services."""
        return bool(self.old_image) and self.old_image == self.unconverged
