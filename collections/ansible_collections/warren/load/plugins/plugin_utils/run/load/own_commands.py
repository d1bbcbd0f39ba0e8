# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether the load's containers got the commands and environments of the services file."""

from __future__ import annotations

import json

from ....module_utils.api.known_defects import COMMANDS
from ....module_utils.generator.workload import Workload, workload
from ....module_utils.records.measurements.checks import Commands
from ....module_utils.records.run_containers import RunContainers
from ....module_utils.records.run_names import index_of
from ..run import Run
from ..stage_host import StageHost
from . import capture_requests


def _workload(run: Run) -> Workload:
    return workload(run.settings["kinds"], "", 1)


def hosts_to_ask(run: Run) -> list[str]:
    """Return the hosts that are to compare their containers. Only a build that claims the repair is checked.

    A step's own services file, or a user's task, may give a service other values than those of its kind.
    """
    if COMMANDS.id not in run.settings["judged_fixed"] or run.settings["endpoint"] or not run.state.plan:
        return []
    if run.has_user_tasks or any("kinds" in step["settings"] for step in run.scenario["steps"]):
        return []
    if not any(kind.values() for kind in _workload(run).kinds):
        return []
    return capture_requests.first_workers(run)


def compare(run: Run, host: StageHost, name: str) -> None:
    """Record which kinds the containers on host ``name`` match. A host that fails gives no evidence."""
    kinds = [{"command": kind.command, "env": kind.env} for kind in _workload(run).kinds]
    run.state.container_kinds[name] = host.call("_container_specs", {"kinds": json.dumps(kinds)}).get("_matches", {})


def counted(run: Run, containers: RunContainers) -> Commands:
    """Count the compared containers whose kind has a command or environment, and those that lack some of that."""
    matches = {key: indexes for found in run.state.container_kinds.values() for key, indexes in found.items()}
    if not matches:
        return Commands()
    load, compared, differing = _workload(run), 0, 0
    for service in containers.services:
        number = index_of(service.name)
        if not (number and (kind := load.of(number)).values()):
            continue
        for container in matches.keys() & service.ids:
            compared += 1
            differing += load.kinds.index(kind) not in matches[container]
    return Commands(compared=compared, differing=differing)
