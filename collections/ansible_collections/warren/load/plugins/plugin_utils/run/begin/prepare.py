# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stage before the load: check the running cluster, and plan the run."""

from __future__ import annotations

import collections
import datetime
import typing as t

from ....module_utils.judge.rows import ObjectiveError
from ....module_utils.records.host_report import EMBEDDED, EXTERNAL
from ....module_utils.text.host_trouble import by_reason
from ....module_utils.text.units import truncate_list
from ...ansible_glue.shell import split_error
from ...display.host_names import folded
from ...measure import tested_nodes
from ...phases import phase_of
from ...phases.step import RunOptions
from ...plan.plan import Plan, Profiling
from ...plan.schedule import Schedule
from ...report.wording import CONTAINERDS, build_text
from ...results.model import TestedProgram
from ...results.plain_data import plain
from ...results.results_error import ResultsError
from ...results.run_folders import run_folder
from ...settings import unused
from ..collected_measurements import CollectedMeasurements
from ..end import run_notes
from ..load import faults, generators
from ..nodes import start_blame
from ..run import Run, merge_objectives
from ..stage_host import StageError, StageHost, require_success
from ..state import Identity, Lifetime
from . import foreign_services, guards, memory_fit, owed, placement, planning, survey, unread_hosts


def prepare(run: Run, host: StageHost) -> None:
    state = run.state
    state.reset(Lifetime.LOAD)
    state.started = datetime.datetime.now(datetime.UTC).isoformat()
    state.records.update(state.resumed)
    if error := run.variables.first_set("bring_up_trouble"):
        run.fail("bring-up", error)
        return
    with run.phase("preflight"):
        if refusal := faults.refusal_reason(run) or generators.refusal_reason(run) or _shared_id_refusal(run):
            raise StageError(refusal)
        unread_hosts.excuse_unreachable_workers(run)
        # In check mode no cluster is started, so preflight can run only against an externally managed cluster.
        if not run.check_mode or (run.has_libraries and not run.settings["ours"]):
            state.preflight = host.call("preflight", _preflight_arguments(run))
        if state.preflight.get("failed"):
            _name_unread_hosts(run, host)
            state.preflight = start_blame.without_advice(run, state.preflight)
        if not run.check_mode:  # in check mode, a failed preflight is shown in the plan instead of raised
            require_success(state.preflight)
        elif run.settings["ours"]:
            refusal_note = {"msg": "the reason follows the plan."} if state.refusal else {}
            state.preflight = {"memory": memory_fit.need(run), **refusal_note}
        elif "memory" not in state.preflight:  # a refusal has no data, and only one for memory fails in check mode
            cluster = (
                host.call("cluster_info", {**run.settings["connection"], "pin_file": ""}) if state.preflight else {}
            )
            state.preflight |= {key: cluster[key] for key in cluster.keys() & {"workers_ready"}}
            state.refusal = state.refusal or memory_fit.refusal(run)
        foreign_services.check(run, state.preflight.get("services_foreign"))
        _check_resumed_services(run)
        _check_hosts(run.refreshed())
    with run.phase("plan"):
        try:
            _plan(run.refreshed())  # what preflight found changes cached values
        except (ObjectiveError, ResultsError) as problem:
            raise StageError(str(problem)) from problem
    if state.refusal:
        run.fail("preflight", state.refusal)
    _check_pulls(run)


def _check_hosts(run: Run) -> None:
    """Raise StageError if a listed host cannot be judged. Check mode gives the reason after the plan."""
    if not run.state.preflight.get("failed") and (refusal := unread_hosts.refusal(run)):
        if not run.check_mode:
            raise StageError(refusal)
        run.state.refusal = run.state.refusal or refusal


def _name_unread_hosts(run: Run, host: StageHost) -> None:
    """Print the hosts whose inspection failed after a successful login. A refused run has no warnings about them."""
    failed_reports = (
        (name, report)
        for name, report in run.state.inspected.items()
        if "msg" in report and "_trouble" not in (run.variables.of_host(name, "cluster_login") or {})
    )
    for trouble in by_reason(failed_reports):
        host.say(f"{folded(trouble.hosts)} {trouble.predicate}: {trouble.cause}.")


def _shared_id_refusal(run: Run) -> str:
    for node, hosts in run.nodes.places.items():
        if len(hosts) > 1:
            return (
                f"{len(hosts)} processes, on {truncate_list(sorted(set(hosts)), 3)}, have the node id {node}, so each "
                "would start all of its containers: give each a --node-id of its own."
            )
    return ""


def _preflight_arguments(run: Run) -> dict[str, object]:
    settings, load = run.settings, memory_fit.load(run)
    return {
        **settings["connection"],
        **({"pin_file": ""} if run.check_mode else {}),
        "run_id": run.id,
        "lasts": run.lock_expiry,
        "workers": load.workers,
        "worker_names": run.worker_names,
        "to_spare": len(unread_hosts.excused_workers(run)),
        "hollow_prefix": settings["hollow_prefix"] if settings["hollow_workers"] else "",
        "methods": run.schedule.methods,
        "listed": not settings["endpoint"],
        "image": settings["images"][0],
        "containers": load.containers,
        "per_node": load.per_node,
        "_spread": memory_fit.spread_claim(run),
        "hold": run.sizes["hold"],
        "container_memory": settings["container_memory"],
        "hosts": run.tested["reports"],
        "allow_foreign": settings["allow_foreign"],
    }


def _check_resumed_services(run: Run) -> None:
    if not run.settings["resume"] or "leftovers" not in run.state.preflight:
        return
    create_keys = (step["key"] for step in run.scenario["steps"] if phase_of(step).creates_services)
    counts = [run.state.resumed.get(key, {}).get("measurements", {}) for key in create_keys]
    created = sum(measured.get("created", 0) + measured.get("found", 0) for measured in counts)
    still_present = run.state.preflight["leftovers"].get(run.id, {}).get("services", 0)
    if still_present < created:
        raise StageError(
            f"Run {run.id} cannot be resumed, because only {still_present} of its {created} services are left: "
            "start a new run."
        )


def _check_pulls(run: Run) -> None:
    """Raise StageError if any host failed to pull an image in advance of the load."""
    hosts_by_reason = collections.defaultdict(list)
    for name, watched in run.state.watched.items():
        for pull in (pull for pull in watched["pulls"] if "msg" in pull and not pull.get("unreachable")):
            hosts_by_reason[split_error(pull["msg"])[0]].append(name)
    if hosts_by_reason:
        reasons = "".join(f"{', '.join(names)}: {reason} " for reason, names in sorted(hosts_by_reason.items()))
        remedy = "Fix that, or let Warren pull the images (warren_load_image_pull=by-warren)."
        with run.phase("preflight"):
            raise StageError(f"{reasons}Nothing was created. {remedy}")


def identity_of(run: Run) -> Identity:
    folder = run_folder(run.settings["results_dir"], run.id)
    return Identity(run_id=run.id, scale=run.settings["scale"], scenario=run.scenario["name"], results_path=str(folder))


def _plan(run: Run) -> None:
    settings, preflight, identity = run.settings, run.state.preflight, identity_of(run)
    samplers = (sampler for watched in run.state.watched.values() for sampler in watched["samplers"])
    pulled_flags = [sampler["image_at_hand"] for sampler in samplers if sampler.get("image_at_hand") is not None]
    objectives = run.state.objectives = merge_objectives(run.objectives, run.objective_changes)
    latest_options = {
        "objectives": objectives,
        "memory": preflight.get("memory") or {},
        "ready_workers": len(preflight.get("workers_ready", ())),
        "dialect": preflight.get("dialect", settings["dialect"]),
        "costs": run.costs,
        **({} if run.fault else {"fault": {}}),
        "image_at_hand": all(pulled_flags) if pulled_flags else None,
        "image": plain(settings["image"]),  # masked, because the image reference may contain credentials
        "kinds_shown": plain(settings["kinds_shown"]),
    }
    plan = Plan(
        Schedule(run.scenario["steps"], t.cast(RunOptions, {**run.schedule.run, **latest_options})),
        judge_as=run.scenario["judge_as"],
        managers=len(preflight.get("voters", settings["managers"])),
        workers=sum(run.workers),
        real_workers=run.workers.real if run.workers.mixed else 0,
        results_path=identity["results_path"],
        build=build_text(_program(run)),
        hybrid_nodes=tested_nodes.hybrid_count(run.tested["reports"]),
        containerd=CONTAINERDS.get(_containerd(run), ""),
        profiling=_profiling(run),
        given_notes=[str(plain(note)) for note in _notes(run)],
    )
    plan = planning.with_earlier_runs(plan)
    data = planning.announce(plan, identity, run.variables, check_mode=run.check_mode)
    if not run.check_mode:
        data["owed"] = owed.verdicts(run)
        planning.store(plan, data, identity, run.state.checked or {}, run.variables, run.clocks.controller.correction)
    run.state.plan, run.state.identity = data, identity


def _program(run: Run) -> TestedProgram:
    """Return the program that the run tests. In check mode, that is the one that it would start."""
    if run.check_mode and run.settings["ours"] and not run.settings["simulated"]:
        checksums = (file["sha256"] for file in survey.given_files(run).values())
        return {"name": run.settings["program"], "builds": list(checksums)}
    return CollectedMeasurements(run).program


def _containerd(run: Run) -> str:
    """Return which containerd the nodes have. In check mode, that is the one that they would get."""
    if run.check_mode and run.settings["ours"] and not run.settings["simulated"]:
        return EMBEDDED if survey.embedded_containerd(run) else EXTERNAL
    return run.containerd


def _profiling(run: Run) -> Profiling:
    kinds = [process["kind"] for profiler in run.settings["profilers"] for process in profiler["processes"]]
    if not run.settings["profile"]:
        return {}
    return {
        "managers": kinds.count("manager"),
        "workers": kinds.count("worker"),
        "seconds": run.settings["profile_seconds"],
        "interval": float(run.profile_interval),
    }


def _notes(run: Run) -> list[str]:
    settings, preflight = run.settings, run.state.preflight
    plan_notes = [
        *settings.get("_notes", []),
        *unused.plan_notes(run.variables.context[0]),
        *tested_nodes.warnings(run.tested["reports"]),
        *foreign_services.warnings(run),
        *run_notes.foreign_service_notes(run.settings, run.state, run.marks),
        *run_notes.resume_notes(run.scenario["steps"], run.state),
        *run_notes.slow_disk_notes(run.settings, run.state),
        *placement.warnings(run),
        *guards.warnings(run),
        *owed.warnings(run),
        *preflight.get("findings", []),
    ]
    if settings["profile"] and settings["profile_note"]:
        plan_notes.append(settings["profile_note"])
    if "msg" in preflight:
        plan_notes.append(f"A run would be refused now: {preflight['msg']}")
    return plan_notes
