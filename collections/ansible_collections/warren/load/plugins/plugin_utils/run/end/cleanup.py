# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stage after the steps: remove what the run created, and release its claim on the cluster."""

from __future__ import annotations

from ....module_utils.api.known_defects import LOST_UPDATES
from ....module_utils.records.run_names import seed_of
from ...phases.rollout import stop_timeout
from ...settings.model import Settings
from .. import earlier_containers, service_values
from ..load import capture_requests, certain_misses, faults, own_commands
from ..run import Run
from ..stage_host import StageHost, require_success
from ..state import Result, RunState

JOB = "the cleanup"  # the cleanup's key in state.jobs; it contains a space, so it cannot clash with a step's key
BRIEF_DELETES = 5.0  # seconds for deleting services on an overloaded cluster that is about to be discarded
RELEASE_DEADLINE = 30.0  # the time limit in seconds for releasing the run's claim on the cluster


def clean_up(run: Run, host: StageHost) -> Result:
    """Remove what the run created, and return the result of the `cleanup` module, or {} if there is none.

    This function may return before the cleanup ends, to ask other hosts for evidence, such as a profile of Warren.
    The playbook must then do that, and call this function again.
    """
    state, settings = run.state, run.settings
    if run.check_mode or (run.owns_cluster and _lost_its_managers(settings, faults.killed(run))):
        return {}
    if not state.compares_commands and (hosts := own_commands.hosts_to_ask(run)):
        state.compares_commands = True
        return dict(capture_requests.ask("compare_commands", hosts, then="end_steps.yml"))
    active_faults, long_list = faults.still_active(run), run.schedule.run["long_list"]
    # On such a manager, each further check takes half a minute and adds nothing to the cause.
    is_brief = run.discards_cluster and certain_misses.is_overloaded(run)
    arguments = {
        **settings["connection"],
        "run_id": run.id,
        "work_dir": run.work_dir,
        "losses_judged": True,
        "tell_containers": run.real_workers,
        "_stop_timeout": None if active_faults else _stop_timeout(settings),
        "_read_back": run.schedule.creates_read_back if state.plan and not (active_faults or is_brief) else None,
        "_own_cluster": settings["ours"],
        "_long_list": long_list,
        "_full_races": not run.fault and _rules_out_lost_updates(settings, long_list=long_list),
        "_seed": seed_of(run.id, settings["seed"]),
    }
    time_limit = _deadline(settings, [fault["target"] for fault in active_faults])
    try:
        if state.plan and not settings["keep"]:
            with run.phase("cleanup"):
                options: Result = {"hollow_workers": run.hollow_pid_file, "deadline": time_limit}
                job, limits = state.jobs.pop(JOB, None), capture_requests.profiling_thresholds(run)
                options |= {"_masked": service_values.of_kinds(run.settings["kinds"])}
                options |= {"discard": run.discards_cluster, "limits": limits or None, **(job or {})}
                options |= {"_delete_seconds": BRIEF_DELETES if is_brief else None}
                result = host.call("cleanup", {**arguments, **options})
                if "job" in result:
                    state.jobs[JOB] = capture_requests.job_of(result, job)
                    return capture_requests.relay(run, result["capture"], then="end_steps.yml")
                state.cleanup = result
                earlier_containers.fetch(run, host, result)
                require_success(result)
    finally:
        # If the cluster keeps running and the cleanup did not unlock it, unlock it now.
        cluster_stays = (settings["keep"] or not settings["ours"]) and JOB not in state.jobs
        if cluster_stays and "leader" in state.preflight and "measurements" not in state.cleanup:
            # A run that keeps its services skips the cleanup, so the unlock call also does the final checks.
            does_final_checks = state.plan and settings["keep"]
            deadline = time_limit if does_final_checks else RELEASE_DEADLINE
            arguments |= {} if does_final_checks else {"_read_back": None}
            state.release = host.call("cleanup", {**arguments, "claim_only": True, "deadline": deadline})
            earlier_containers.fetch(run, host, state.release)
            if does_final_checks and state.release.get("failed"):
                with run.phase("cleanup"):
                    require_success(state.release)
    return state.cleanup


def _lost_its_managers(settings: Settings, killed: list[str]) -> bool:
    """Return whether faults have left no manager in a sandbox."""
    return settings["_embedded"] and set(killed).issuperset(settings["manager_hosts"])


def _rules_out_lost_updates(settings: Settings, *, long_list: bool) -> bool:
    """Return whether the run is asked about the defect. On a build without it, the answer takes a scheduler cycle."""
    is_asked = long_list or LOST_UPDATES.id in settings["fixed"]
    return is_asked and settings["_reproduces"] in ("", LOST_UPDATES.id)


def _deadline(settings: Settings, under_fault: list[str]) -> float:
    """Return the cleanup's time limit. It is short if the only manager is still under a fault."""
    managers = [manager["name"] for manager in settings["managers"]]
    is_manager_out = any([target] == managers for target in under_fault)
    deadline = settings["cleanup_deadline"]
    return min(RELEASE_DEADLINE, deadline) if is_manager_out else deadline


def _stop_timeout(settings: Settings) -> float | None:
    """Return the seconds that a worker gets to stop a container, or None if that cannot be judged."""
    processes = (process for sampler in settings["samplers"] for process in sampler["processes"])
    is_observable = settings["container_hosts"] or any("stats_file" in process for process in processes)
    return stop_timeout(settings["clock_factor"]) if is_observable else None


def retired_containers(state: RunState) -> Result:
    """Return the containers that had to stop before the cleanup, by id."""
    return dict(state.cleanup.get("_retired") or state.release.get("_retired") or {})
