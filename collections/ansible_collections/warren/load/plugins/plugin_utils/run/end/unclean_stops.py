# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the nodes that panicked or had to be killed when the run stopped them."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.records.measurements.endings import WatchedStop
from ....module_utils.records.shapes import load
from ...settings.model import Settings
from ..task_variables import Variables

# The variables in which the roles register the stop of each kind of node.
_REGISTERED = {"manager": "manager_stop", "worker": "worker_stop"}


def find(run_id: str, settings: Settings, variables: Variables) -> Iterator[tuple[str, WatchedStop]]:
    for kind, variable in _REGISTERED.items():
        for host in settings["manager_hosts" if kind == "manager" else "worker_hosts"]:
            result = variables.of_host(host, variable) or {}
            if unclean := result.get("_unclean", {}).get(run_id):
                stop = load(WatchedStop, unclean)
                stop.ending.node = _node_name(settings, host, kind)
                yield stop.ending.node, stop


def _node_name(settings: Settings, host: str, kind: str) -> str:
    """Return the name under which the node is sampled. A worker beside a manager has another than its host."""
    names = (
        process["name"]
        for sampler in settings["samplers"]
        for process in sampler["processes"]
        if process["kind"] == kind and process["name"] in (host, f"{host}-worker")
    )
    return next(names, host)
