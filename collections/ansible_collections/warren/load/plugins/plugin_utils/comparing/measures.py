# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The measurements of a run that are compared with other runs. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import functools
import re
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.units import convert
from ansible_collections.warren.load.plugins.plugin_utils.findings.evidence import lookup, value_of
from ansible_collections.warren.load.plugins.plugin_utils.results.places import COLLECTION

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping


@dataclasses.dataclass(frozen=True)
class Measure:
    """``id`` names JUnit cases and exported series, so it never changes.

    ``primary`` ones decide "no change". ``gauged`` ones are corrected for the speed of the host, see GAUGE.
    """

    id: str
    label: str = dataclasses.field(compare=False)
    unit: str
    higher_is_better: bool = dataclasses.field(default=False, compare=False)
    primary: bool = dataclasses.field(default=False, compare=False)
    gauged: bool = dataclasses.field(default=False, compare=False)


# The generator does the same work in every run, so its delay shows how fast the host was during the calls.
GAUGE = Measure("send-lag-p50", "Send lag p50", "ms")


def _latency(statistic: str) -> tuple[str, ...]:
    return f"latency.response_time.{statistic}", f"latency.service_time.{statistic}"  # a closed loop has no first


# The first path with a value counts. The scheduler latency of the first burst of creates is left out: it depends on
# where in the scheduler's period the burst falls, and so on how long the cluster took to start.
CATALOG: dict[Measure, tuple[str, ...]] = {
    Measure("api-latency-p50", "API latency p50", "ms", primary=True, gauged=True): _latency("p50"),
    Measure("api-latency-p99", "API latency p99", "ms"): _latency("p99"),
    Measure("cpu-per-call", "CPU per call", "ms", primary=True, gauged=True): ("cost.cpu_per_call",),
    Measure("allocated-per-call", "Allocated per call", "KB", primary=True): ("cost.allocated_per_call",),
    Measure("highest-rate", "Highest call rate", "1/s", True, True): ("throughput.highest_rate",),
    Measure("create-p50", "Create p50", "ms"): ("create.service_time.p50",),
    Measure("delete-p50", "Delete p50", "ms"): ("settle.delete_time.p50", "cleanup.delete_time.p50"),
    Measure("scheduler-period", "Scheduler period", "s"): ("latency.probes.scheduler_period",),
    Measure("scheduling-work", "Time to place", "s"): ("await.scheduler.placing",),
    Measure("container-start-p50", "Container start p50", "s"): ("containers.create_to_process.p50",),
    Measure("manager-memory", "Manager memory", "MB"): ("resources.manager_rss_max",),
    Measure("worker-memory", "Worker memory", "MB"): ("resources.worker_rss_max",),
    Measure("scale-time", "Time to scale", "s"): ("scale.time",),
    Measure("update-time", "Time to update", "s"): ("rolling_update.time",),
    Measure("churn-p95", "Churn to running p95", "s"): ("hold.churn.to_running.p95",),
    Measure("failover-election", "Election of a leader", "s"): ("failover.election",),
    Measure("write-outage", "Write outage", "s"): ("failover.write_outage",),
    Measure("worker-detection", "Loss detected", "s"): ("loss.detection",),
    Measure("replicas-restored", "Replicas restored", "s"): ("loss.restored",),
    GAUGE: ("latency.send_lag.p50",),
}


def readings(document: Mapping[str, t.Any]) -> dict[Measure, float]:
    """The positive values of a run: the catalog's, those of single steps, and those of the user's own objectives."""
    found: dict[Measure, float] = {}
    for measure, paths in CATALOG.items():
        values = (_in_unit(lookup(document.get("measurements"), path), measure.unit) for path in paths)
        if value := next(filter(None, values), None):
            found[measure] = value
    for measure, entry in _of_objectives(lookup(document, "judgement.objectives") or ()):
        if value := _in_unit(entry, measure.unit):
            found[measure] = value
    return found


def _of_objectives(entries: t.Iterable[Mapping[str, t.Any]]) -> Iterator[tuple[Measure, Mapping[str, t.Any]]]:
    built_in = _built_in()
    for entry in entries:
        name, label = str(entry["id"]), str(entry["label"])
        if name in built_in or entry["direction"] == "equal":
            continue
        if label.endswith(")") and name.startswith(tuple(f"{one}-" for one in built_in)):  # one step of several
            for measure in CATALOG:
                if name.startswith(f"{measure.id}-"):
                    yield dataclasses.replace(measure, id=name, label=label, gauged=False), entry
        elif all(name != measure.id for measure in CATALOG):
            yield Measure(name, label, str(entry["unit"]), entry["direction"] == "above"), entry


@functools.cache
def _built_in() -> frozenset[str]:
    text = Path(COLLECTION, "roles/load/files/objectives.yml").read_text(encoding="utf-8")
    return frozenset(re.findall(r"^ *- id: (\S+)", text, re.MULTILINE))


def _in_unit(entry: t.Any, unit: str) -> float | None:
    value = value_of(entry)
    if value is None or not 0 < value < float("inf"):
        return None
    return convert(value, str(entry.get("unit") or unit), unit) if isinstance(entry, dict) else value
