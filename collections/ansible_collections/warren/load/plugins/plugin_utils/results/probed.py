# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the load's own creates with the probe services into the figures that are judged. PRIVATE to the collection.

The worse figure counts. Pooling the samples would let thousands of containers of one tick outvote the probes.
"""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Iterable, Mapping

from ansible_collections.warren.load.plugins.module_utils.phases.await_report import by_ticks
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number

from .rounds import with_gaps

Data = dict[str, t.Any]


def with_probes(measurements: Mapping[str, t.Any], steps: Iterable[Mapping[str, t.Any]]) -> Data:
    """``create`` and ``await`` of the measurements with their ``overall_*`` keys; nothing if no step had probes.

    ``steps``: the measurements of every step that may create probe services.
    """
    probed = [found for step in steps if (found := (step.get("planned") or step).get("probes"))]
    probed = [one for one in probed if one["sent"]]
    merge = {"create": _create, "await": _await}
    return {name: merge[name](measurements[name], probed) for name in merge if probed and name in measurements}


def _create(create: Data, probed: list[Data]) -> Data:
    if "rate" not in create:  # the run was killed while it created
        return create
    # Probes are sent one at a time. At their pace, each of the load's concurrent senders would reach their rate.
    senders = min(create.get("concurrency") or 1, create.get("services") or 1)
    slowest = min(probed, key=lambda one: one["create_rate"]["value"])
    rate, server_rate = (_times(slowest[key], senders) for key in ("create_rate", "server_create_rate"))
    rate["coverage"] = "probe services"
    own = create["rate"]
    if own["value"] is None or own["value"] <= rate["value"]:
        rate, server_rate = own, create.get("server_rate") or own
    failed = sum(one["failed"] for one in probed)
    return create | {"overall_rate": rate, "overall_server_rate": server_rate, "probes_failed": failed}


def _times(rate: Data, factor: int) -> Data:
    value, low, high = (None if rate[key] is None else rate[key] * factor for key in ("value", "low", "high"))
    return dict(number(value, rate["unit"], rate["n"], low, high))


def _await(waited: Data, probed: list[Data]) -> Data:
    own = copy.deepcopy(waited["scheduling_latency"])
    periods = [one["scheduler_period"]["value"] for one in probed]
    # The longest wait of a probe is about one period, and stands in for it as the width of an interval.
    longest = max(one["scheduling_latency"]["max"]["value"] or 0.0 for one in probed)
    period = max(filter(None, periods), default=None)
    for figure in own.values():
        coverage = {key: figure[key] for key in ("coverage",) if key in figure}
        by_ticks({"": figure}, figure.get("effective", 1), period or longest)
        if not period or figure.get("complete") is False:
            figure.update(coverage)
    overall = {name: _worst([own[name], *(one["scheduling_latency"][name] for one in probed)]) for name in own}
    if period:  # placements in step with a timer show that it was the timer, not a lack of CPU, that they waited for
        overall = {name: figure | {"timers": period} for name, figure in overall.items()}
    return waited | {"scheduling_latency": own, "overall_scheduling_latency": overall}


def _worst(figures: list[Data]) -> Data:
    """The largest. It is incomplete if any is, and only a lower bound if any is."""
    return with_gaps(max(figures, key=lambda one: -1.0 if one["value"] is None else one["value"]), figures)
