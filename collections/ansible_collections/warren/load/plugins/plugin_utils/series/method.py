# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose whether ab.yml tests the two Warren builds side by side or sequentially."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Sequence

from ...module_utils.text.units import all_of
from ..settings.declarations import PREFIX, SETTINGS
from ..settings.model import Settings
from ..settings.values import Public
from .request import QUICK_SERVICES
from .sides import RoundLoad

MAX_CONTAINERS, MAX_WORKERS = 300, 10
# A round honours no setting of these sections, except for _HONOURED.
_SECTIONS = ("Objectives", "Create, await and cleanup", "Latency", "Faults")
_HONOURED = ("fail_at", "latency_rate", "latency_seconds", "seed")
_SIZE_SETTINGS = ("scale", "services", "replicas", "workers", "services_file")


class SideBySideObstacle(t.NamedTuple):
    """A reason why the programs cannot run side by side, and what the user can do about it."""

    reason: str
    remedy: str


def load_obstacles(playbook: str, cluster: Settings, public: Public) -> Iterator[SideBySideObstacle]:
    """Yield the reasons why the load that the user asked for cannot run side by side."""
    if cluster["container_hosts"] or (cluster["_embedded"] and public.given("worker_kind") == "real"):
        yield SideBySideObstacle("real workers need a full load test", f"set {PREFIX}worker_kind=hollow")
    for name, value in (("playbook", playbook), ("scenario_file", cluster["scenario_file"])):
        if value:
            yield SideBySideObstacle("only the default load can run side by side", f"leave out {name}")
    for name, setting in SETTINGS.items():
        if setting.section in _SECTIONS and name not in _HONOURED and public.given(name) is not None:
            yield SideBySideObstacle(f"{PREFIX}{name} needs a full load test", f"leave out {PREFIX}{name}")
    if any(kind.get("failing") for kind in cluster["kinds_shown"]):
        yield SideBySideObstacle("failing services need a full load test", "leave out services_file")
    if len(cluster["managers"]) > 1:
        yield SideBySideObstacle("the cluster has several managers", f"set {PREFIX}managers=1")
    if sizes := given_sizes(public):
        load, size_remedy = RoundLoad.of(cluster, public), f"leave out {all_of(sizes)}"
        if load.services > QUICK_SERVICES or load.containers > MAX_CONTAINERS:
            yield SideBySideObstacle(
                f"the load has over {QUICK_SERVICES} services or {MAX_CONTAINERS} containers", size_remedy
            )
        if not 0 < load.workers <= MAX_WORKERS:
            yield SideBySideObstacle(f"each side must have 1 to {MAX_WORKERS} workers", size_remedy)


def given_sizes(public: Public) -> list[str]:
    """Return the settings with which the user chose the size of the load."""
    return [PREFIX + name for name in _SIZE_SETTINGS if public.given(name) is not None]


def remedy(obstacles: Sequence[SideBySideObstacle]) -> str:
    """Return everything that the user must change for the comparison to run side by side."""
    return all_of(list(dict.fromkeys(obstacle.remedy for obstacle in obstacles)))
