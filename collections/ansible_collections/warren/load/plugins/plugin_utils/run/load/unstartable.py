# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages of the step `unstartable`: watch on the generator, and then clean up on the workers' hosts."""

from __future__ import annotations

from ....module_utils.api.images import UNSTARTABLE
from ...phases.step import Step
from ..run import Run
from ..stage_host import StageHost
from ..state import Result
from . import steps
from .watch import sockets_on


def watch(run: Run, host: StageHost, step: Step) -> Result:
    """Run the step's module, and return the hosts to clean up under the key `hosts`. Raises StageError."""
    steps.run_and_keep(run, host, step)
    return {"changed": True, "hosts": list(run.settings["container_hosts"])}


def remove(run: Run, host: StageHost, name: str) -> None:
    """Remove the images and their containers from host ``name``, and add what was there to the step's record."""
    key = run.variables.get("load_step")["key"]
    record = run.state.records[key]
    result = host.call("_remove_images", {"images": list(UNSTARTABLE.values()), "sockets": sockets_on(run, name)})
    if result.get("failed"):
        problem = f"what the step {key} left in containerd on {name} was not removed ({result.get('msg')})"
        run.state.records[key] = record | {"problems": [*record.get("problems", ()), problem]}
        return
    nodes = [node for node, node_host in run.nodes.hosts.items() if node_host == name]
    found = {"images": result["_images"], "containers": result["_containers"]}
    run.state.records[key] = record | {"_containerd": record.get("_containerd", {}) | dict.fromkeys(nodes, found)}
