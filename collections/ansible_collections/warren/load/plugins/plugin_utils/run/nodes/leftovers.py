# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the nodes that a playbook leaves running after a failure, and remove what killed playbooks left."""

from __future__ import annotations

import os
from collections.abc import Iterable

from ....module_utils.node.network import manager_network
from ....module_utils.node.processes import identity
from ....module_utils.text.units import all_of, truncate_list
from ...settings.follow_up import advise
from .. import abandoned
from ..run import Run
from ..stage_host import StageError, StageHost
from ..state import Result

MAX_NAMED = 5
# The variables in which the roles register the start of a host's nodes.
_STARTS = ("manager_founded", "manager_joined", "worker_start", "hollow_workers_host_start", "hollow_workers_start")


def after_run(run: Run) -> str:
    """Return a message that names what a run could not stop, with the command, or ""."""
    hosts = [host for host in run.variables.hosts_in_use() if run.variables.of_host(host, "take_down_trouble")]
    if not (hosts and (names := _running(run, hosts))):
        return ""
    # A cleanup leaves the nodes alone that were meant to outlive the run.
    playbook = "cluster-down" if run.settings["keep"] or run.state.replaces_kept else "cleanup"
    return advise(f"Not stopped: {names}. Once the cause is gone, run", playbook)


def confirm_cluster(run: Run, _host: StageHost) -> None:
    """Raise StageError if cluster-up.yml has failed. Its nodes stay, so that it can continue with them."""
    del run.state.left_running
    hosts = run.variables.hosts_in_use()
    if not (failed := [host for host in hosts if run.variables.of_host(host, "bring_up_trouble")]):
        return
    log = (run.variables.of_host(failed[0], "cluster_seen") or {}).get("fetched")
    message = f"The cluster is not up, see above{f'; the log of {failed[0]} is in {log}' if log else ''}."
    started = [host for host in hosts if host in run.state.kept_workers or _has_started_node(run, host)]
    if names := _running(run, started):
        message += f"\nStill running: {names}. Once the cause is gone, repeat this command. To stop them instead, run"
        message = advise(message, "cluster-down")
    raise StageError(message)


def _has_started_node(run: Run, host: str) -> bool:
    """Return whether a start task has seen a node run on a host, or has lost the connection while it started one."""
    results = (run.variables.of_host(host, name) or {} for name in _STARTS)
    return any(result.get("running") or result.get("unreached") for result in results)


def _running(run: Run, hosts: Iterable[str]) -> str:
    """Return what runs in the sandbox, which the controller can see, or else name ``hosts``. Return "" for nothing."""
    settings = run.settings
    if not (settings["_embedded"] and settings["local"]):
        return f"the nodes on {truncate_list(names, MAX_NAMED)}" if (names := list(hosts)) else ""
    nodes = identity.running_node_names(settings["dir"])
    parts = [truncate_list(nodes, MAX_NAMED)] if nodes else []
    if settings["_network"]["exists"]:
        parts.append("the sandbox's hosts with their nodes")
    if manager_network.exists(settings["dir"]):
        parts.append("the managers' network namespaces")
    return all_of(parts) if parts else ""


def remove_abandoned(run: Run, host: StageHost) -> Result:
    """Remove what killed playbooks and the jobs of killed series left on the controller. Raises StageError."""
    try:
        removed = abandoned.remove_all(abandoned.home(run.settings), check_mode=run.check_mode)
    except abandoned.RemovalError as error:
        raise StageError(str(error)) from error
    if sandboxes := sorted(os.path.basename(belongings.sandbox) for belongings in removed if belongings.sandbox):
        host.say(f"{'Would remove' if run.check_mode else 'Removed'} what killed parts left: {all_of(sandboxes)}.")
    return {"changed": bool(removed)}
