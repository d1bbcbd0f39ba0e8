# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: _run
short_description: (internal) Read what the playbooks need to know about a load test
description: Internal.
options:
  _terms:
    description: Keys of C(VALUES) in this plugin.
    type: list
    elements: str
    required: true
"""

import multiprocessing
import typing as t
from collections.abc import Callable

from ansible.plugins.lookup import LookupBase

from ..module_utils.judge.rows import load_rows
from ..plugin_utils.ansible_glue.task_cache import TaskCache
from ..plugin_utils.run import cluster_lookup, interruption
from ..plugin_utils.run.begin import survey
from ..plugin_utils.run.end import conclude
from ..plugin_utils.run.load import faults, steps, watch
from ..plugin_utils.run.nodes import firewalls, manager_namespaces, sandbox_hosts, stopped_nodes, worker_hosts
from ..plugin_utils.run.run import Run
from ..plugin_utils.run.task_variables import Variables
from ..plugin_utils.settings.cluster import addresses


def _free_port_base(run: Run) -> int:
    """Return the start of a free port range for a new local sandbox cluster."""
    settings = cluster_lookup.derive(*run.variables.context)
    return addresses.free_port_base(settings["port_base"], len(settings["managers"]))


def _hosts_to_survey(run: Run) -> list[str]:
    """Also load the objectives. A play's `hosts` is evaluated in Ansible's main process, from which all tasks fork."""
    if run.state.checked:
        load_rows(run.built_in_objectives)
    return run.state.hosts_to_survey


def _hosts_to_replace(run: Run) -> list[str]:
    """These are the `hosts` of the first play that changes nodes, so Ansible's main process calls this just before."""
    if not multiprocessing.parent_process():
        interruption.note_nodes_starting(run)
    return survey.hosts_to_replace(run)


_runs = TaskCache[Run]()
VALUES: dict[str, Callable[[Run], object]] = {
    # Lookups that return the hosts for the `load` role's plays and loops.
    "hosts_in_use": lambda run: run.variables.hosts_in_use(),
    "generators_to_prepare": lambda run: run.state.generators_to_prepare,
    "hosts_to_survey": _hosts_to_survey,
    "hosts_to_replace": _hosts_to_replace,
    "hosts_to_inspect": watch.hosts_to_inspect,
    "hosts_to_watch": watch.hosts_to_watch,
    "sampler_hosts": lambda run: run.sampler_hosts,
    "read_only_hosts": lambda run: run.read_only_hosts,
    "samplers": lambda run: run.settings["samplers"],
    "profilers": lambda run: run.settings["profilers"],
    "runtimes": watch.runtimes_to_clean,
    "faults_to_undo": watch.faults_to_undo,
    "profilers_to_signal": watch.profilers_to_signal,
    "companions": steps.companions,
    "helpers": steps.helper_hosts,
    "fault_turns": faults.turns,
    "fault_host": faults.current_host,
    "hosts_to_collect": watch.uncollected_hosts,
    # Lookups used by the tasks that start and stop nodes.
    "free_port_base": _free_port_base,
    "workers_to_start": worker_hosts.to_start,
    "worker_failed_to_start": worker_hosts.needs_stop,
    "archive_stamp": worker_hosts.archive_stamp,
    "embedded_containerd": survey.embedded_containerd,
    "simulator_checksum": worker_hosts.simulator_checksum,
    "sandbox_hosts": sandbox_hosts.to_add,
    "sandbox_hosts_unused": sandbox_hosts.are_unused,
    "manager_namespaces_unused": manager_namespaces.are_unused,
    "replacement_advice": survey.replacement_advice,
    "replaces_kept": lambda run: run.state.replaces_kept,
    "restores": lambda run: run.state.restores,
    "claimed_by_another": lambda run: "claims" in run.state.preflight,
    "cluster_is_down": stopped_nodes.cluster_is_down,
    "has_node_of_a_run": stopped_nodes.has_node_of_a_run,
    "has_lasting_worker": stopped_nodes.has_lasting_worker,
    "node_removal": stopped_nodes.removal_arguments,
    "planned": lambda run: run.state.plan is not None,
    # Lookups used by the tasks that restrict the managers' ports.
    "existing_firewalls": firewalls.existing,
    "admissions": firewalls.admissions,
    "unguarded": firewalls.unguarded,
    "firewalls_to_remove": firewalls.to_remove,
    # Lookups used by the tasks that lock the cluster and clean it up.
    "run_id": lambda run: run.id,
    "stop_time": lambda _run: watch.STOP_TIME,
    "lock_expiry": lambda run: run.lock_expiry,
    "lock_stale_after": lambda run: run.lock_stale_after,
    "hollow_pid_file": lambda run: run.hollow_pid_file or "",
    # Lookups that return the load test steps for this host, and the test's verdict.
    "lane": steps.steps_for_host,
    "phase_results": steps.phase_results,
    "dropped": lambda run: run.was_dropped,
    "verdict": conclude.verdict,
}


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: t.Any = None, **kwargs: object) -> list[object]:
        run = _runs.get(variables, lambda: Run(Variables(variables, self._templar, self._loader)))
        interruption.prepare_for(run.state)
        return [VALUES[term](run) for term in terms]
