# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run may do beside services that no load test created. warren_load_allow_foreign allows only its load."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils.generator.checks.preflight_checks import foreign_services_at_risk
from ....module_utils.text.units import truncate_list
from ..run import Run
from ..stage_host import StageError


def _hazards(run: Run) -> Iterator[tuple[str, bool]]:
    """Yield each thing by which the run may stop a node, and whether the user has allowed it."""
    anyway = run.settings["fault_anyway"]
    if hosts := sorted(run.state.resized_workers):
        yield f"Restarting {truncate_list(hosts, 3)} with another worker_cpu or worker_memory", anyway
    if defect := run.settings["_reproduces"]:
        yield f"The reproducer of {defect}", anyway
    for plan in map(run.fault_of, run.fault_steps):
        yield f"Fault `{plan['kind']}`", plan["anyway"]


def forbidden_hazard(run: Run) -> str:
    """Return the first thing that the run must not do beside foreign services, or ""."""
    return next((hazard for hazard, allowed in _hazards(run) if not allowed), "")


def check(run: Run, names: Sequence[str] | None) -> None:
    """Raise StageError if the run could harm these foreign services. Check mode gives the reason after the plan."""
    if names and (hazard := forbidden_hazard(run)):
        refusal = foreign_services_at_risk(hazard, names, load_allowed=run.settings["allow_foreign"])
        if not run.check_mode:
            raise StageError(refusal)
        run.state.refusal = run.state.refusal or refusal


def warnings(run: Run) -> list[str]:
    """Return a warning if the user has allowed the run to harm the cluster's foreign services."""
    names = run.state.preflight.get("services_foreign")
    if not names or forbidden_hazard(run):
        return []
    return [f"{hazard} may stop the containers of {truncate_list(names, 3)}." for hazard in dict(_hazards(run))]
