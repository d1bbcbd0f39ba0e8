# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The measurements of a run that are compared with other runs."""

from __future__ import annotations

import dataclasses
import re
import typing as t
from collections.abc import Iterator

from ...module_utils.judge import row_defaults
from ...module_utils.judge.model import Judgement
from ...module_utils.records.measurement import lookup, value_of
from ...module_utils.text.units import convert, dimension
from ..measure.measures import Measure
from ..phases import PHASES
from ..results.model import Results

# The generator's send lag shows how busy the host was. It appears in histories and exports, but not in comparisons.
SEND_LAG = Measure("send-lag-p50", "Send lag p50", "ms", paths=("latency.send_lag.p50",), row=2000)
_DELETE_P50 = ("settle.delete_time.p50", "cleanup.delete_time.p50")
# (name, label, unit, the least value that counts as 100 %). One extra log line must not count as a doubling.
_DISK_COSTS = (("written", "writes", "MB", 10), ("folder_growth", "folder growth", "MB", 10), ("log", "log", "KB", 200))
# The measures that belong to no particular phase.
_COMMON_MEASURES = (
    Measure(
        "manager-cpu", "Manager CPU", "%", primary=True, paths=("cost.manager_cpu", "published.manager_cpu"), row=25
    ),
    Measure("delete-p50", "Delete p50", "ms", rpc="DeleteService", paths=_DELETE_P50, row=70),
    Measure("container-start-p50", "Container start p50", "s", paths=("containers.create_to_process.p50",), row=100),
    Measure("manager-memory", "Manager memory", "MB", paths=("resources.manager_rss_max",), row=110),
    Measure("worker-memory", "Worker memory", "MB", paths=("resources.worker_rss_max",), row=120),
    Measure("worker-cpu", "Worker CPU", "%", paths=("published.worker_cpu",), row=125),
    *(
        Measure(
            f"{kind}-{name.replace('_', '-')}",
            f"{kind.capitalize()} {label}",
            unit,
            signed=True,
            limit=limit,
            tail=True,
            paths=(f"cost.{kind}_{name}",),
            row=126,
        )
        for kind in ("manager", "worker")
        for name, label, unit, limit in _DISK_COSTS
    ),
)
_PHASE_MEASURES = [measure for phase in PHASES.values() for measure in phase.comparable]
CATALOG = {
    measure: measure.paths
    for measure in sorted((*_PHASE_MEASURES, *_COMMON_MEASURES, SEND_LAG), key=lambda measure: measure.row)
}

# The paths whose values in a capacity search depend on the load that it reached.
_OF_THE_LOAD = ("resources.", "published.", "cost.manager_", "cost.worker_")
# The statistics of times that a few slow calls can dominate. The rate of calls made one by one is 1 / their mean.
_TAILS = ("p90", "p95", "p99", "p999", "max", "mean", "rate")
# Built-in objectives whose verdicts are compared, but not their values.
_NOT_COMPARED = (
    *("scheduler-latency", "schedule-p95", "start-p99"),  # these mostly measure the wait for the next scheduler tick
    *("cluster-size", "services-per-cluster", "containers-per-cluster"),  # the load size is a test condition
    *("capacity-nodes", "capacity-services", "capacity-containers"),  # these are just multiples of capacity-found
)


def compared_objectives(document: Results) -> list[Judgement]:
    """Return a run's judgements, without those that warren_load_fixed adds. defects.py compares the defects."""
    return [entry for entry in document["judgement"]["objectives"] if "defect" not in entry]


def readings(document: Results) -> dict[Measure, float]:
    """Return a run's value for each measure in CATALOG, and for each objective that has an upper or lower limit."""
    by_measure: dict[Measure, float] = {}
    measurements = document["measurements"]
    for measure, paths in CATALOG.items():
        if measurements.capacity and paths[-1].startswith(_OF_THE_LOAD):
            continue
        values = (_in_unit(lookup(measurements, path), measure.unit) for path in paths)
        if (value := next((reading for reading in values if reading is not None and reading >= 0), None)) is not None:
            by_measure[measure] = value
    for entry in compared_objectives(document):
        of_objective = _objective_measure(entry)
        if of_objective and (value := _in_unit(entry, of_objective.unit)) is not None:
            by_measure[of_objective] = value
    return by_measure


def target_deviations(document: Results) -> Iterator[tuple[Measure, float]]:
    """Yield (measure, absolute deviation from the target) for each objective that requires an exact value.

    An example is the objective of zero wrong replies.
    """
    for entry in compared_objectives(document):
        value, target = entry["value"], entry["limit"]
        if entry["direction"] == "equal" and entry["verdict"] in ("pass", "fail") and value is not None:
            label = f"{entry['label']}, off by" if target else entry["label"]
            yield Measure(entry["id"], label, entry["unit"]), abs(value - (target or 0))


def derives_from(name: str, ids: t.Iterable[str]) -> bool:
    """Return whether the objective id ``name`` is one of ``ids``, optionally with a suffix for a step or an RPC."""
    return any(name == stem or name.startswith(f"{stem}-") for stem in ids)


def _objective_measure(entry: Judgement) -> Measure | None:
    name, label = entry["id"], entry["label"]
    stem = name
    if step := re.search(r" \(([\w-]+)\)$", label):  # the objective is applied to one of several steps of a phase
        stem = name.removesuffix("-" + step[1].replace("_", "-"))
    if (
        entry["direction"] == "equal"
        or stem in _NOT_COMPARED
        or ("advisory" in entry and stem in row_defaults.built_in())
    ):
        return None
    if catalog_measure := next((measure for measure in CATALOG if measure.id == stem), None):
        return None if name == stem else dataclasses.replace(catalog_measure, id=name, label=label)
    return Measure(
        name,
        label,
        entry["unit"],
        higher_is_better=entry["direction"] == "above",
        limit=abs(entry["limit"] or 0),
        signed=entry.get("statistic") in ("trend", "slope"),
        tail=entry.get("statistic") in _TAILS and dimension(entry["unit"]) in ("time", "rate"),
    )


def _in_unit(entry: object, unit: str) -> float | None:
    value = value_of(entry)
    if value is None:
        return None
    return convert(value, str(entry.get("unit") or unit), unit) if isinstance(entry, dict) else value
