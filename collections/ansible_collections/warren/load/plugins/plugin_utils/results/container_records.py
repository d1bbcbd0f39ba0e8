# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of what Warren and containerd report about a run's containers. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from .model import Measurements


class Service(t.TypedDict):
    """A service of the run. Times are in Unix seconds."""

    ids: list[str]  # the ids of its containers
    replicas: int | None
    sent: float | None  # when the service's create call was sent
    deleted: float | None
    running: list[tuple[float, int]]  # (time, number of containers that Warren reported as running from then on)
    probe: t.NotRequired[bool]
    retired: t.NotRequired[list[str]]  # the containers that a rollout stopped
    rollouts: t.NotRequired[list[tuple[float, float | None, int]]]  # each rollout's start, end and new replica count


class RunContainers(t.TypedDict):
    """Warren's view of the run's containers, as the cleanup module returns it."""

    time: float  # the time of the last poll
    services: list[Service]
    running: list[str]  # the containers that ran at the last poll
    records: dict[str, dict[str, float]]  # times by container id: when its record "came", last "ran" and "ended"
    unreadable: t.NotRequired[list[Measurements]]


class Watch(t.TypedDict):
    """What a sampler saw of containerd on its host. Times are on that host's clock."""

    since: float | None
    until: float | None  # None if the watch lasted to the end
    lives: list[tuple[str, float | None, float | None, int | None, bool]]  # id, start, end, exit code, out of memory
    silent: list[tuple[float, float | None, str]]  # start, end and reason of each time that containerd did not answer
    image_at_hand: bool | None
    unreadable: t.NotRequired[list[Measurements]]
