# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A capacity step: its settings, module arguments and lines in the plan. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.capacity.options import FIRST_SIZES, MAX_SIZES, SCENARIO
from ansible_collections.warren.load.plugins.module_utils.capacity.options import Options as Search
from ansible_collections.warren.load.plugins.module_utils.capacity.search import size_text
from ansible_collections.warren.load.plugins.module_utils.units import clock, number

from .plan_text import NOTE

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from .estimates import Options, Span
    from .plan_text import Lines

SETTINGS = tuple(f"capacity_{name}" for name in ("dimension", "budget", "start", "max", "predict"))
# For a plan of the scenario alone, without the settings of a run.
DEFAULTS = dict.fromkeys((*SETTINGS, "kinds")) | {
    "capacity_dimension": Search.dimension,
    "capacity_budget": Search.budget,
    "latency_seconds": Search.seconds,
}
OVERRUN = 180.0  # seconds after the budget, for calls that are under way and for stopping the added nodes
MEMORY_SHARE = 0.8  # of a real worker's free memory that containers may take


def step_settings(own: Mapping[str, t.Any]) -> dict[str, t.Any]:
    """What the step carries of the run's settings, for the plan. Raises ValueError if they contradict each other."""
    if own["capacity_dimension"] == "replicas" and own["kinds"]:
        raise ValueError(
            "warren_load_services_file sets the replicas: remove that setting, or choose another "
            "warren_load_capacity_dimension."
        )
    if own["capacity_start"] and own["capacity_max"] and own["capacity_start"] > own["capacity_max"]:
        raise ValueError("warren_load_capacity_start is above warren_load_capacity_max: lower it.")
    if own["capacity_budget"] < 2 * own["latency_seconds"]:
        least = clock(2 * own["latency_seconds"])
        raise ValueError(f"warren_load_capacity_budget is too short to measure one size: give at least {least}.")
    return {name: own[name] for name in (*SETTINGS, "latency_seconds")}


def of_run(cluster: Mapping[str, t.Any], rows: Sequence[Mapping[str, t.Any]], memory: Mapping[str, t.Any]) -> Options:
    """The module arguments that the run supplies. ``memory``: what preflight found on the first real worker."""
    command = [cluster["python"], cluster["simulator"], "hollow-workers", "start", *cluster["_flags"]["hollow"]]
    here = next(one for one in cluster["samplers"] if one["host"] == cluster["generator"])
    return {
        "objectives": [row for row in rows if SCENARIO in row.get("scenarios", [SCENARIO])],
        "hollow_command": command + (["--ca-file", cluster["ca_file"]] if cluster["ca_file"] else []),
        "processes": [one for one in here["processes"] if one["kind"] == "manager"],
        "max_containers": int(MEMORY_SHARE * memory["available"] / cluster["container_memory"]) or 1
        if memory
        else None,
    }


def arguments(options: Options) -> dict[str, t.Any]:
    return {
        **{name: options[name] for name in ("services", "replicas", "kinds", "scale", "fail_at")},
        **{name: options[f"capacity_{name}"] or None for name in ("dimension", "budget", "start", "predict")},
        **{name: options[f"latency_{name}"] for name in ("rate", "seconds", "methods")},
        **options["capacity_run"],
        "max_size": options["capacity_max"] or None,
        "image": options["images"][0],
        "clock_factor": options["clock_factor"] if options["simulated"] else 1,
        "hollow_workers": options["hollow_pid_file"],
    }


def deadline(options: Options) -> float:
    return float(options["capacity_budget"] + OVERRUN)


def estimate(options: Options) -> Span:
    return min(options["capacity_budget"], 4 * options["latency_seconds"]), options["capacity_budget"]


def lines(options: Options) -> Lines:
    dimension = options["capacity_dimension"]
    most = options["capacity_max"] or MAX_SIZES[dimension]
    first = min(most, options["capacity_start"] or FIRST_SIZES.get(dimension) or options[dimension])
    base = {"services": f"of {options['replicas']} replicas", "replicas": f"of {options['services']} services"}
    beside = base.get(dimension, f"with {options['services']} services x {options['replicas']}")
    yield "Creates", f"from {first} up to {size_text(most, dimension)} {beside}, until an objective fails"
    yield (
        "Measures",
        f"latency, scheduler, heartbeats and memory for {number(options['latency_seconds'])} s at each size",
    )
    if options["real_workers"] and not options["memory"] and dimension in base and not options["capacity_max"]:
        yield NOTE, "The workers' free memory is unknown, so the search can exhaust it: set warren_load_capacity_max."
