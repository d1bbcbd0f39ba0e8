# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.retired``: whether the containers that Warren retired have stopped.

Warren's records cannot tell, because v1.6.0 keeps most stopped containers on record as running. So containerd's events
decide, and for hollow workers their own log. A container that appears in neither is left out.
"""

from __future__ import annotations

import typing as t
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.api.known_defects import EARLY_STOPS, FORGOTTEN_CONTAINERS
from ....module_utils.records.measurement import require, text_at, texts_at, tree_at, value_at
from ....module_utils.records.step import StepRecord
from ...results.model import Measurements
from ..processes.process_figures import worker_rows
from .container_records import Watch


def retired_metrics(
    retired: Measurements,
    samplers: Sequence[Measurements],
    resources: Measurements,
    uncertainties: Mapping[str, float],
) -> Measurements:
    """Return how many retired containers were observed, and how many ran too long. Return {} if none was observed.

    ``retired`` is from module_utils/generator/checks/retirements.py. ``uncertainties`` are those of the hosts' clocks.
    """
    hosts_with_exits = {text_at(row, "host") for row in worker_rows(resources) if row["ended"] or row["restarts"]}
    observed_count, overruns = 0, []
    exempt: dict[str, list[bool]] = {}  # by the known defect that exempts them, whether each container ran too long
    for result in samplers:
        host = text_at(result, "item.host")
        uncertainty = uncertainties.get(host, 0.0)
        for name, start, end in _lives(result):
            if not (retirement := tree_at(retired.get(name))):
                continue
            ran_on = end is None or end - uncertainty > require(retirement, "due")
            if host in hosts_with_exits and name not in tree_at(result, "_stops"):
                exempt.setdefault(FORGOTTEN_CONTAINERS.id, []).append(ran_on)
            elif start is not None and start + uncertainty > require(retirement, "wanted_until"):
                # A slow start leaves less time for the stop, so only a container that never ended counts.
                exempt.setdefault(EARLY_STOPS.id, []).append(end is None)
            else:
                observed_count += 1
                overruns += (
                    [(text_at(retirement, "node"), text_at(retirement, "service"), name, retirement)] if ran_on else []
                )
    metrics: Measurements = {"observed": observed_count, "not_stopped": len(overruns)} if observed_count else {}
    if exempt:
        metrics["exempt"] = {
            name: {"observed": len(overran), "not_stopped": sum(overran)} for name, overran in exempt.items()
        }
    if overruns:
        node, service, name, retirement = min(overruns, key=lambda overrun: overrun[:3])
        metrics["nodes"] = dict(Counter(overrun[0] for overrun in overruns).most_common())
        metrics["timeout"] = round(require(retirement, "due") - require(retirement, "since"), 1)
        metrics["container"] = name
        metrics["example"] = f"{name} of {service} on {node}"
    return metrics


def with_deferred_stops(records: Mapping[str, StepRecord]) -> dict[str, StepRecord]:
    """Complete the records of the rollouts that did not wait for their old containers, from the cleanup's last poll."""
    cleanup = next((record for record in records.values() if record.get("_unreported")), None)
    return {key: _with_stops(record, cleanup) if cleanup else record for key, record in records.items()}


def _with_stops(rollout: StepRecord, cleanup: StepRecord) -> StepRecord:
    stopping_ids = set(texts_at(rollout, "_stopping"))
    if not stopping_ids.intersection(tree_at(cleanup, "_retired")):  # none had all its time to stop
        return rollout
    stops = {
        "not_stopped": len(stopping_ids.intersection(texts_at(cleanup, "_unreported.ids"))),
        "stops_checked": require(cleanup, "_unreported.at") - require(rollout, "measurements.started"),
    }
    return rollout | {"measurements": rollout["measurements"] | stops}


def _lives(result: Measurements) -> Iterator[tuple[str, float | None, float | None]]:
    """Yield the containers that ran on a sampler's host, each with its start if known, and its end if it ended."""
    yield from ((name, None, value_at(at)) for name, at in tree_at(result, "_stops").items())
    if result.get("containerd"):
        watch = t.cast(Watch, result["containerd"])
        # After a gap in the events, a missing or late stop says nothing.
        if watch["until"] is None and not (watch["silent"] or watch.get("unreadable")):
            yield from ((name, start, end) for name, start, end, _code, _out_of_memory in watch["lives"])
