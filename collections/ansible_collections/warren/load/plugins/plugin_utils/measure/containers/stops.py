# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.retired``: whether the containers that Warren retired have stopped.

Warren's records cannot tell, because v1.6.0 keeps most stopped containers on record as running. So containerd's events
decide, and for hollow workers their own log. A container that appears in neither is left out.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.api.known_defects import EARLY_STOPS, FORGOTTEN_CONTAINERS
from ....module_utils.records.measurements.containers import ExemptStops, Retired
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.measurements.rollouts import RolloutResult
from ....module_utils.records.run_containers import Retirement
from ....module_utils.records.sampling import SamplerResult
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from ..processes.process_figures import worker_rows


def retired_metrics(
    retired: Mapping[str, Retirement],
    samplers: Sequence[SamplerResult],
    resources: Resources,
    uncertainties: Mapping[str, float],
) -> Retired:
    """Return how many retired containers were observed, and how many ran too long. Empty if none was observed.

    ``retired`` is from module_utils/generator/checks/retirements.py. ``uncertainties`` are those of the hosts' clocks.
    """
    hosts_with_exits = {row.host for row in worker_rows(resources) if row.ended or row.restarts}
    observed_count, overruns = 0, []
    exempt: dict[str, list[bool]] = {}  # by the known defect that exempts them, whether each container ran too long
    for result in samplers:
        host = result.item.host
        uncertainty = uncertainties.get(host, 0.0)
        for name, start, end in _lives(result):
            if not (retirement := retired.get(name)):
                continue
            ran_on = end is None or end - uncertainty > retirement.due
            if host in hosts_with_exits and name not in result._stops:
                exempt.setdefault(FORGOTTEN_CONTAINERS.id, []).append(ran_on)
            elif start is not None and start + uncertainty > retirement.wanted_until:
                # A slow start leaves less time for the stop, so only a container that never ended counts.
                exempt.setdefault(EARLY_STOPS.id, []).append(end is None)
            else:
                observed_count += 1
                overruns += [(retirement.node, retirement.service, name, retirement)] if ran_on else []
    metrics = Retired(observed=observed_count, not_stopped=len(overruns)) if observed_count else Retired()
    if exempt:
        metrics.exempt = {
            name: ExemptStops(observed=len(overran), not_stopped=sum(overran)) for name, overran in exempt.items()
        }
    if overruns:
        node, service, name, retirement = min(overruns, key=lambda overrun: overrun[:3])
        metrics.nodes = dict(Counter(overrun[0] for overrun in overruns).most_common())
        metrics.timeout = round(retirement.due - retirement.since, 1)
        metrics.container = name
        metrics.example = f"{name} of {service} on {node}"
    return metrics


def with_deferred_stops(records: Mapping[str, StepRecord]) -> dict[str, StepRecord]:
    """Complete the records of the rollouts that did not wait for their old containers, from the cleanup's last poll."""
    cleanup = next((record for record in records.values() if record._unreported), None)
    return {key: _with_stops(record, cleanup) if cleanup else record for key, record in records.items()}


def _with_stops(rollout: StepRecord, cleanup: StepRecord) -> StepRecord:
    stopping_ids = set(rollout._stopping)
    if not stopping_ids.intersection(cleanup._retired):  # none had all its time to stop
        return rollout
    measured = load(RolloutResult, rollout.measurements)
    measured.not_stopped = len(stopping_ids.intersection(cleanup._unreported.ids))
    if cleanup._unreported.at is not None and measured.started is not None:
        measured.stops_checked = cleanup._unreported.at - measured.started
    return rollout | StepRecord(measurements=measured)


def _lives(result: SamplerResult) -> Iterator[tuple[str, float | None, float | None]]:
    """Yield the containers that ran on a sampler's host, each with its start if known, and its end if it ended."""
    yield from ((name, None, at) for name, at in result._stops.items())
    watch = result.containerd
    # After a gap in the events, a missing or late stop says nothing.
    if watch.until is None and not (watch.silent or watch.unreadable):
        yield from ((name, start, end) for name, start, end, _code, _out_of_memory in watch.lives)
