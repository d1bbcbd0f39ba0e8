# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes for the report about events during the run, such as being resumed or losing processes to a fault."""

from __future__ import annotations

import math

from ....module_utils.api.known_defects import HEARTBEATS, PLACEMENT
from ....module_utils.text.units import pluralize, quantity, truncate_list
from ...ansible_glue.shell import split_error
from ...measure.processes.raft_times import sync_limit_ms
from ...phases.step import Step
from ...settings.follow_up import advise
from ...settings.model import Settings
from ..state import RunState


def resume_notes(steps: list[Step], state: RunState) -> list[str]:
    """Return a note saying that the run was killed and resumed, and after which step. Return [] if it was not."""
    finished = [step["key"] for step in steps if step["key"] in state.resumed]
    if not finished:
        return []
    return [f"The run was killed after `{finished[-1]}` had finished, and resumed at {state.started[:19]} UTC."]


def foreign_service_notes(settings: Settings, state: RunState, marks: list[str]) -> list[str]:
    """Return a warning if Warren could place containers of the cluster's own services on hollow workers."""
    names = state.preflight.get("services_foreign")
    if not (names and "hollow" in marks):
        return []
    if "--load-only" not in settings["_flags"]["hollow"]:
        return [f"Hollow workers report the containers of {truncate_list(names, 3)} as running, but run none."]
    return [
        f"Warren may place new replicas of {truncate_list(names, 3)} on hollow workers, which run nothing. The run "
        "then hands them back and ends as invalid."
    ]


def slow_disk_notes(settings: Settings, state: RunState) -> list[str]:
    """Return a warning if a manager's disk is too slow for the heartbeats of the planned load."""
    samplers = (sampler for watched in state.watched.values() for sampler in watched["samplers"])
    sync_ms, name = max(
        ((ms, name) for sampler in samplers for name, ms in sampler.get("sync_times", {}).items()), default=(0, "")
    )
    containers = settings["containers"]
    # A global service has a container on each worker.
    per_node, fixed = settings.get("per_node", 0), settings.get("fixed", ())
    nodes = settings["nodes"] if per_node or PLACEMENT.id in fixed else 1
    max_per_node = math.ceil(containers / nodes) if PLACEMENT.id in fixed else containers - per_node * (nodes - 1)
    limit_ms = sync_limit_ms(containers, nodes, max_per_node)
    if sync_ms <= limit_ms or settings["simulated"] or HEARTBEATS.id in fixed:
        return []
    return [
        f"A sync on the disk of {name} takes {quantity(sync_ms, 'ms')}. With {pluralize(containers, 'container')}, "
        f"heartbeats are late above {quantity(limit_ms, 'ms')}: use a faster disk, or a smaller load. "
        f"{HEARTBEATS.assumption}"
    ]


def restore_notes(killed: list[str], role: str, restored: bool, error: str, ours: bool) -> list[str]:
    """Return a note on whether the processes that a fault killed were restarted.

    ``error`` is the error message if the restart failed.
    """
    names, single = " and ".join(killed), len(killed) == 1
    if not killed:
        restarted = restored and role != "worker" and not error
        return ["The workers were restarted to connect them to the current leader."] if restarted else []
    if restored and error:
        return [
            advise(
                f"{names} could not be brought back: {split_error(error)[0]} To start anew with cluster-up, "
                "first delete the cluster, which loses its services.",
                "cluster-down",
                wipe="true",
            )
        ]
    if restored:
        detail = "" if role == "worker" else " (rejoined under the old name, with an empty data directory)"
        return [
            f"{names} {'runs' if single else 'run'} again{detail}, and all workers are connected to the current leader."
        ]
    reason = "exists only for this run"
    if not ours:
        reason = "was not started by these playbooks: restart the node yourself"
    return [f"{names} {'was' if single else 'were'} not brought back, as the cluster {reason}."]
