# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose whether ab.yml tests the two Warren builds side by side or sequentially. PRIVATE to the collection."""

from __future__ import annotations

import math
import os
import typing as t

from ansible_collections.warren.load.plugins.module_utils.engine.turns import WRITE_RATE
from ansible_collections.warren.load.plugins.module_utils.units import number
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils._run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils._run.run import Run
from ansible_collections.warren.load.plugins.plugin_utils._run.variables import Variables
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import PREFIX
from ansible_collections.warren.load.plugins.plugin_utils.settings.load_plan import LATENCY_PLAN
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import public_variables

from .request import QUICK, QUICK_SERVICES

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from ansible.template import Templar

    from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import DataLoader
    from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public

# The load tests that can run side by side, with the variables that their playbooks set.
_PLAYBOOKS: dict[str, dict[str, object]] = {
    "warren.load.scenario": {"load_scenario": ""},
    "warren.load.load_small": {"load_scenario": "load", "warren_load_scale": "small"},
}
_PHASES = ("create", "await", "latency", "settle")
# Calls per second to each of the two clusters. Calls alternate between the clusters, about 5 ms apart.
RATE = 100
# Duration of each round's calls, in seconds. It is long enough for the managers' uptime to pass 30 s during the calls.
SECONDS = 25
MAX_CONTAINERS, MAX_WORKERS = 300, 10
HEAP_SAMPLE = 65536  # bytes per heap sample; Go's default yields too few samples to detect a small increase


class SideBySidePlan(t.NamedTuple):
    """The plan of a side-by-side run. If such a run is impossible, ``obstacle`` gives the reason."""

    variables: dict[str, object]
    obstacle: str = ""


def plan_side_by_side(
    playbook: str, extra: Mapping[str, object], variables: Mapping[str, object], templar: Templar, loader: DataLoader
) -> SideBySidePlan:
    """Plan a side-by-side run of the load test, if possible. Raises ScenarioError.

    ``extra`` holds the extra variables that a sequential run would use.
    """
    if playbook not in _PLAYBOOKS:
        return SideBySidePlan({}, "only scenarios and load-small can run side by side")
    own = {**extra, **_PLAYBOOKS[playbook]}
    scenario = cluster_lookup.scenario({**variables, **own}, templar, loader)
    default = extra.get("warren_load_scenario_file") == QUICK
    public = public_variables(templar, loader, variables, {} if default else scenario.settings)
    if default and all(public.given(name) is None for name in LATENCY_PLAN):
        own |= {"warren_load_latency_rate": RATE, "warren_load_latency_seconds": SECONDS}
    planned = {**variables, **own, "load_built_in_objectives": f"{COLLECTION}/roles/load/files/objectives.yml"}
    planned["load_cluster"] = cluster_lookup.derive(planned, templar, loader)
    run = Run(Variables(planned, templar, loader))
    if obstacle := next(_obstacles(run, public), ""):
        return SideBySidePlan({}, obstacle)
    return SideBySidePlan(
        own | {PREFIX + name: value for name, value in _defaults(run).items() if public.given(name) is None}
    )


def _defaults(run: Run) -> dict[str, object]:
    """Return the default settings of a side-by-side run: steady call rates, and profiling to locate a slowdown."""
    options = next(run.schedule.options(step) for step in run.schedule.steps if step["phase"] == "latency")
    return {
        "create_rate": WRITE_RATE,
        "latency_arrivals": "constant",
        "profile": not run.settings["simulated"],
        "profile_seconds": math.ceil(options["latency_warm_up"] + options["latency_seconds"]),
        "memory_profile_rate": HEAP_SAMPLE,
    }


def _obstacles(run: Run, public: Public) -> Iterator[str]:
    settings, schedule = run.settings, run.schedule
    if not (settings["sandbox"] and settings["local"]):
        yield "the inventory's hosts hold only one cluster"
    if other := [phase for phase in schedule.phases if phase not in _PHASES]:
        yield f"the phase {other[0]} needs the machine to itself"
    if schedule.companions:
        yield "the scenario runs steps beside each other"
    if sum(step["phase"] == "latency" for step in schedule.steps) != 1:
        yield "the scenario does not have exactly one latency step"
    if len(settings["managers"]) > 1 or settings["fault"]:
        yield "the cluster has several managers or a fault target"
    if len(settings["generators"]) > 1:
        yield "several generators send the calls"
    if schedule.demand.services > QUICK_SERVICES or schedule.demand.containers > MAX_CONTAINERS:
        yield f"two clusters with over {QUICK_SERVICES} services or {MAX_CONTAINERS} containers would slow each other"
    if not 0 < settings["hollow_workers"] <= MAX_WORKERS:
        yield f"each side must have 1 to {MAX_WORKERS} workers"
    for step in schedule.steps:
        options = schedule.options(step)
        if options["latency_concurrency"] or options["create_concurrency"] > 1:
            yield "concurrent calls cannot take turns"
        rate = {"latency": options["latency_rate"], "create": options["create_rate"]}.get(step["phase"], 0)
        if rate > RATE:
            yield f"{number(rate)} calls per second leave no time to take turns (at most {RATE})"
        if public.given("latency_arrivals") is not None or "latency_arrivals" in step["settings"]:
            yield "warren_load_latency_arrivals asks for a schedule of its own"
    if public.given("create_rate") is not None and not settings["create_rate"]:
        yield "warren_load_create_rate=0 asks for creates without pauses"
    if (os.cpu_count() or 1) < 2:
        yield "this machine has only one CPU"
