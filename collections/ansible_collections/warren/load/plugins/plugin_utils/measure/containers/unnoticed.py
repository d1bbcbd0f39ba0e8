# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the containers whose end Warren did and did not notice.

containerd's events, or the log of hollow workers, say when a container ended. Warren can learn of that only from a
heartbeat, so the time around a failed one does not count against it, and nor does a fault that silenced the worker.
"""

from __future__ import annotations

import math
import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.node.sampler import counters
from ....module_utils.records.measurements.containers import Containers
from ....module_utils.records.record import ABSENT
from ....module_utils.records.run_containers import Reported
from ....module_utils.records.sampling import SamplerResult

# v1.6.0 needs up to 10 s: one tick of the worker's monitor, and one heartbeat.
TIMEOUT = 30.0
MIN_TIMEOUT = 5.0  # on hollow workers whose clock is sped up


class Exit(t.NamedTuple):
    container: str
    at: float
    missed_heartbeats: Sequence[float]  # the times at which its worker's heartbeats failed
    speed_up: float = 1.0


def notice_metrics(
    samplers: Sequence[SamplerResult],
    reported: Reported,
    uncertainties: Mapping[str, float],
    hollow_speed_up: float = 1.0,
) -> Containers:
    """Return the counts ``noticed`` and ``unnoticed``. A container that ended just before the last poll is neither."""
    noticed = 0
    unnoticed: list[str] = []
    for result in samplers:
        uncertainty = uncertainties.get(result.item.host, 0.0)
        for container_exit in _exits(result, hollow_speed_up):
            if container_exit.container not in reported.containers:
                continue
            node, last_running, recorded_end = reported.containers[container_exit.container]
            margin = HEARTBEAT / container_exit.speed_up
            silences = [(at - margin, at + margin) for at in container_exit.missed_heartbeats]
            silences += [(since, until or math.inf) for since, until in reported.silences.get(node, ())]
            timeout = max(MIN_TIMEOUT, TIMEOUT / container_exit.speed_up)
            if _in_contact(container_exit.at + uncertainty, last_running or 0.0, silences) > timeout:
                unnoticed.append(container_exit.container)
            elif recorded_end is not None and container_exit.at - uncertainty <= recorded_end:
                noticed += 1
    return Containers(noticed=noticed, unnoticed=len(unnoticed), example=unnoticed[0] if unnoticed else ABSENT)


def _exits(result: SamplerResult, hollow_speed_up: float) -> Iterator[Exit]:
    for name, (node, at) in result._exits.items():
        yield Exit(name, at, result._missed_heartbeats.get(node, ()), hollow_speed_up)
    logs = (counters.decode(row.counters.heartbeats_failed) for row in result.rows)
    failure_times = [at for log in logs for series in log for at, _count in series]
    for name, start, end, _code, _out_of_memory in result.containerd.lives:
        if end is not None and end >= (start or 0.0):  # otherwise the worker has restarted it
            yield Exit(name, end, failure_times)


def _in_contact(since: float, until: float, silences: Iterable[tuple[float, float]]) -> float:
    """Return the seconds between two times that no silence covers."""
    seconds = 0.0
    for start, end in sorted(silences):
        seconds += max(0.0, min(start, until) - since)
        since = max(since, end)
    return seconds + max(0.0, until - since)
