# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute the deadline by which each retired container must have stopped on its worker.

A container is retired once its record is gone or no longer says that it should run. Its worker gets time to stop it,
from then or from the end of a fault that kept the worker from hearing of it. Nothing is expected of a worker that is
not ready at the end, nor for a service that is deleted before the time is up.
"""

from __future__ import annotations

import math
import typing as t

from ...records.run_containers import Retirement

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from .container_history import Period, RunHistory


def retired(
    history: RunHistory,
    active_ids: Collection[str],
    ready_nodes: Collection[str],
    service_ids: Collection[str],
    timeout: float,
) -> dict[str, Retirement]:
    """Return the containers that must stop, by id.

    ``active_ids`` are the containers that Warren still wants, ``ready_nodes`` its ready workers, and
    ``service_ids`` its services.
    """
    must_stop: dict[str, Retirement] = {}
    for container in history.containers.values():
        service = container.service
        if container.last_ended is None or container.id in active_ids or container.node not in ready_nodes:
            continue
        if service.failing or container.id in history.killed:  # it had ended before Warren retired it
            continue
        if service.id not in service_ids and service.deleted == math.inf:
            continue  # deleted by a user's task, at an unknown time
        silences = history.silences(container.node)
        since = _in_contact_from(container.last_ended, silences, timeout)
        if since + timeout < service.deleted:
            until = min([container.last_ended, *(start for start, end in silences if end >= container.last_ended)])
            must_stop[container.id] = Retirement(
                node=container.node, service=service.name, wanted_until=until, since=since, due=since + timeout
            )
    return must_stop


def _in_contact_from(moment: float, silences: Iterable[Period], timeout: float) -> float:
    """Return the first time from ``moment`` on after which a worker had ``timeout`` seconds without a silence."""
    for start, end in silences:
        if start < moment + timeout:
            moment = max(moment, end)
    return moment
