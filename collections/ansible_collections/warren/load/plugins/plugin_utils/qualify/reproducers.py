# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the reproducer of a known defect needs of the cluster and of this machine."""

from __future__ import annotations

from ...module_utils.api.known_defects import MANAGER_JOIN, Defect
from ...module_utils.node.faults.fault_kinds import POWER_LOSS
from ..plan import fault_steps, scenario_files
from ..plan.scenario_files import Scenario, ScenarioError
from ..settings.declarations import in_sections
from ..settings.model import Settings
from . import machine_needs
from .machine_needs import Need

# A reproducer has its own load, so it does not get these from the user.
LOAD_SETTINGS = sorted(in_sections("Size of the load", "Latency") - {"seed"} | {"create_concurrency", "create_rate"})


def scenario_of(defect: Defect) -> Scenario:
    """Return the reproducer of a defect that has one. Raises ScenarioError."""
    if scenario := scenario_files.reproducer(defect.id):
        return scenario
    raise ScenarioError(f"The defect {defect.id} has no reproducer.")


def obstacle(defect: Defect, cluster: Settings, manager_hosts: int) -> str:
    """Return why the cluster that the reproducer would get cannot decide the defect, or ""."""
    wanted = scenario_of(defect).settings
    if "sandbox" in defect.needs and not (cluster["_embedded"] and cluster["local"]):
        return "it needs the sandbox"
    if "tls" in defect.needs and cluster["tls"] == "plaintext":
        return "it needs a build with TLS"
    if (managers := wanted.get("managers", 1)) > 1:
        if not cluster["_embedded"] and manager_hosts < managers:
            return f"it needs {managers} manager hosts"
        if cluster["dialect"] == "containers" and MANAGER_JOIN.id not in cluster["fixed"]:
            return f"{MANAGER_JOIN.id} is not listed as fixed"
    if _workers(cluster) < min(2, wanted.get("workers", 1)):
        return "it needs two worker hosts" if wanted.get("workers", 1) > 1 else "it needs a worker host"
    if defect.of_worker and not _has_only_real_workers(cluster):
        return "only real workers can show a repair"
    return ""


def machine_need(defect: Defect, cluster: Settings) -> Need | None:
    """Return what this machine lacks for a reproducer that runs in the sandbox."""
    if not cluster["_embedded"]:
        return None
    scenario = scenario_of(defect)
    faults = {step.given.get("fault", scenario.settings.get("fault")) for step in fault_steps.faults_of(scenario)}
    needs = (
        machine_needs.of_containers() if cluster["_network"]["workers"] or cluster["_hybrid"] else None,
        machine_needs.of_outage() if "cut" in faults else None,
        machine_needs.of_power_cut() if POWER_LOSS in faults else None,
    )
    return next(filter(None, needs), None)


def _workers(cluster: Settings) -> int:
    if cluster["_embedded"]:
        return len(cluster["_network"]["workers"]) or cluster["hollow_workers"]
    return len(cluster["worker_hosts"]) + cluster["hollow_workers"]


def _has_only_real_workers(cluster: Settings) -> bool:
    return bool(cluster["_network"]["workers"]) or not (cluster["hollow_workers"] or cluster["hollow_hosts"])
