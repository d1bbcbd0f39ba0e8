# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Work out when Warren last reported each container as running.

plugin_utils/measure/containers/unnoticed.py compares that with when the container ended on its worker.
"""

from __future__ import annotations

import math
import typing as t

from ...records.run_containers import Reported

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from .container_history import ContainerHistory, RunHistory


def running_until(
    history: RunHistory, of: Iterable[ContainerHistory], last_seen: Mapping[str, float], *, hollow: bool
) -> Reported:
    """Return when Warren last reported each of these containers as running, and when the run silenced their nodes.

    ``last_seen`` has the last poll that showed each as running.

    On ``hollow`` workers, only the containers of failing services and killed ones can end, so the others are left out.
    """
    containers = {}
    for container in of:
        killed = container.id in history.killed
        if hollow and not (killed or container.service.failing):
            continue
        # A deleted service's records need not be kept up to date.
        last_running_at = min(last_seen[container.id], container.service.deleted) if container.id in last_seen else None
        end_is_excused = not killed and history.may_end(container)
        containers[container.id] = container.node, last_running_at, None if end_is_excused else container.ended
    silences = {node: history.silences(node) for node in {node for node, _ran, _ended in containers.values()}}
    return Reported(
        containers=containers,
        silences={
            node: [(since, None if until == math.inf else until) for since, until in periods]
            for node, periods in silences.items()
            if periods
        },
    )
