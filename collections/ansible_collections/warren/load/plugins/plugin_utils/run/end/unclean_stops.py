# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the nodes that panicked or had to be killed when the run stopped them, and keep their logs."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.records.measurements.endings import WatchedStop
from ....module_utils.records.shapes import load
from ..run import Run
from . import log_keeping

# The variables in which the roles register the stop of each kind of node.
_REGISTERED = {"manager": "manager_stop", "worker": "worker_stop"}


def record(run: Run) -> bool:
    """Return whether there are any. A cluster that did not come up has its own verdict."""
    stops = dict(_stops(run)) if run.state.plan else {}
    for node, stop in stops.items():
        stop.ending.node = node
        run.state.endings[node] = stop.ending
    log_keeping.keep_after_stop(run, stops)
    return bool(stops)


def _stops(run: Run) -> Iterator[tuple[str, WatchedStop]]:
    for kind, variable in _REGISTERED.items():
        for host in run.settings["manager_hosts" if kind == "manager" else "worker_hosts"]:
            result = run.variables.of_host(host, variable) or {}
            if unclean := result.get("_unclean", {}).get(run.id):
                stop = load(WatchedStop, unclean)
                yield _node_name(run, host, kind), stop


def _node_name(run: Run, host: str, kind: str) -> str:
    """Return the name under which the node is sampled. A worker beside a manager has another than its host."""
    names = (
        process["name"]
        for sampler in run.settings["samplers"]
        for process in sampler["processes"]
        if process["kind"] == kind and process["name"] in (host, f"{host}-worker")
    )
    return next(names, host)
