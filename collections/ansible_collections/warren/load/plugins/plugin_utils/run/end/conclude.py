# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last stages: judge the run, write its results, and give the verdict."""

from __future__ import annotations

import dataclasses
import datetime
import typing as t
from collections.abc import Iterable

from ....module_utils.judge.judging import Objectives
from ....module_utils.judge.rows import FAILED_START, ObjectiveError, load_rows
from ....module_utils.records.run_names import seed_of
from ....module_utils.records.shapes import load
from ....module_utils.text.units import truncate_list
from ...display.bugs import BUGS, bug_message
from ...measure import tested_nodes
from ...phases import PHASES
from ...results.model import Environment
from .. import abort, interruption
from ..begin.prepare import identity_of
from ..load import lost_hosts
from ..nodes import leftovers, start_blame
from ..run import Run
from ..stage_host import StageError, StageHost, require_success
from ..state import Result, Written
from . import log_keeping, new_clusters, salvage, unclean_stops
from .collected_measurements import CollectedMeasurements
from .verdict import Case, Ruling, Setup, judge

MAX_HOST_ERRORS = 3  # the maximum number of hosts whose errors from stopping the nodes are quoted


class Verdict(t.TypedDict):
    stats: dict[str, object]  # the statistics to pass to ansible-runner and AWX
    fails: bool
    reason: str
    summarised: bool  # whether the printed summary covers the reason


def conclude(run: Run, host: StageHost) -> Result | None:
    """Judge the run and write its results. If preflight refused the run, only junit.xml is written.

    The summary is printed by finish(), because an error may yet change the verdict.
    A red run returns the hosts whose logs it keeps. The caller must fetch those, and then call report_logs().
    """
    state = run.state
    if run.check_mode:
        return None
    failed_to_start = state.start_crashes or start_blame.measurement(run) or start_blame.bed_record(run)
    if not (state.plan or failed_to_start or (run.errors and "preflight" not in run.broken)):
        return None
    if run.settings["profile"]:
        state.profiles = host.call("_profile_report", _profile_arguments(run))
    try:
        lost_hosts.find(run, host)
    except BUGS as error:
        run.fail("judge", bug_message(error))
    state.written = None
    _report(run, host)
    log_hosts = log_keeping.choose(run)
    return {"hosts": log_hosts} if log_hosts else None


def report_logs(run: Run, host: StageHost) -> None:
    """Write the results again, now that their folder has the nodes' logs."""
    _report(run, host)


def _judge(run: Run, measured: salvage.Measured, environment: Environment) -> Ruling:
    """Judge the run. If that fails, the ruling says why, so that the measurements are still written."""
    plan, start = run.state.plan, measured.outcome["measurements"].start
    setup = Setup(environment, run.marks, run.settings["judged_fixed"])
    case = Case(measured.outcome, setup=setup, further_misses=run.state.further_misses)
    if not (plan or start):
        return judge(case)
    try:
        with run.phase("judge"):
            if measured.bug:
                raise StageError(measured.bug)
            try:
                objectives = run.select_objectives() if plan else _start_objectives(run, start)
                ruling = judge(dataclasses.replace(case, objectives=objectives, owed=(plan or {}).get("owed", [])))
            except ObjectiveError as error:  # the user's file has changed since the run began
                raise StageError(str(error)) from error
            except BUGS as error:
                raise StageError(bug_message(error)) from error
    except StageError as error:
        return judge(dataclasses.replace(case, why_unjudged=str(error)))
    run.state.judgement = ruling.judgement
    return ruling


def _start_objectives(run: Run, start: Iterable[str]) -> Objectives:
    """Return the objectives of a run whose cluster did not come up. ``start`` names what was measured of that."""
    measured = {f"start.{name}" for name in start}
    rows = [row for row in run.objectives if FAILED_START in row.get("scenarios", ()) and row["path"] in measured]
    return Objectives(load_rows(rows), run.settings["scale"], FAILED_START, run.settings["fail_at"], run.marks)


def _environment(run: Run, collected: CollectedMeasurements) -> Environment:
    settings, preflight = run.settings, collected.preflight
    voters = preflight.get("voters", ())
    environment = {
        "program": collected.program,
        "hosts": run.tested["hosts"],
        "managers": preflight.get("managers", []),
        "security": preflight.get("security", ""),
        "workers_ready": len(preflight.get("workers_ready", [])),
        "hollow_workers": max(run.workers.hollow, settings["hollow_workers"] + len(settings["hollow_hosts"])),
        "generator": run.host,
        **({"generators": run.generators} if len(run.generators) > 1 else {}),
        **({"containerd": run.containerd} if run.containerd else {}),
        **({"hybrid_nodes": hybrids} if (hybrids := tested_nodes.hybrid_count(run.tested["reports"])) else {}),
        **({"managers_wanted": wanted} if 0 < len(voters) < (wanted := settings["_managers_wanted"]) else {}),
        "costs": run.costs,
        "clock_factor": settings["clock_factor"],
        **({"reproduces": settings["_reproduces"]} if settings["_reproduces"] else {}),
    }
    return load(Environment, environment)


def _profile_arguments(run: Run) -> dict[str, object]:
    state = run.state
    collected, outcome, _bug = salvage.measure(run)
    measured = [(phase, phase.result_of(collected.by_phase.get(name))) for name, phase in PHASES.items()]
    # If the run keeps its services, report 0 as removed, which disables the leak check on the profiles.
    created_counts = (phase.services_created(measurements) for phase, measurements in measured)
    removed_services = 0 if run.settings["keep"] else sum(created_counts)
    churned = outcome["measurements"].leaks.churned
    failed_starts = [
        result for watched in state.watched.values() for result in watched["profilers"] if "pid" not in result
    ]
    return {
        "results": failed_starts
        + [run.clocks.convert(result) for host in state.collected.values() for result in host["profilers"]],
        "folder": run.profiles_dir,
        "services": removed_services if churned is None else churned,
        **{
            name: value
            for phase, measurements in measured
            for name, value in phase.profile_arguments(measurements).items()
        },
        "note": run.settings["profile_note"],
    }


def _report(run: Run, host: StageHost) -> None:
    """Judge the run, write its results with the `report` module, and store the summary. Raises StageError."""
    measured = salvage.measure(run)
    collected = measured.collected
    environment = _environment(run, collected)
    outcome, judgement = _judge(run, measured, environment)
    state, settings, preflight = run.state, run.settings, collected.preflight
    checked, earlier_write = state.checked, state.written
    seed = outcome["measurements"].latency.seed
    file_notes = earlier_write["file_notes"] if earlier_write else []
    arguments = {
        "results_dir": settings["results_dir"],
        "work_dir": run.work_dir if state.plan and not earlier_write else None,  # fetch the files only once
        "run": {
            "id": run.id,
            "cluster": settings["name"],
            "scenario": run.scenario["name"],
            "scale": settings["scale"],
            "services": run.sizes["services"],
            "replicas": settings["replicas"],
            "containers": run.sizes["containers"],
            **({"per_node": settings["per_node"]} if settings["per_node"] else {}),
            "image": settings["image"],
            "dialect": preflight.get("dialect", settings["dialect"]),
            "started": state.started,
            "finished": datetime.datetime.now(datetime.UTC).isoformat(),
            "fail_at": settings["fail_at"],
            "seed": seed_of(run.id, settings["seed"]) if seed is None else seed,
            "fixed": settings["judged_fixed"],
            "keep": settings["keep"],
            "profiling": settings["profile"],
            **({"settings": checked["settings"], "digests": checked["digests"]} if checked else {}),
            **({"explicit_defaults": explicit} if checked and (explicit := checked.get("explicit_defaults")) else {}),
            **({"groups": checked["groups"]} if checked and "groups" in checked else {}),
        },
        "environment": environment,
        "measurements": outcome["measurements"],
        "audit": outcome["audit"],
        "phases": outcome["phases"],
        "marks": run.marks,
        "plan": state.plan or {},
        "records": collected.step_results,
        "findings": [*collected.findings(outcome["problems"]), *file_notes, *log_keeping.notes(run)],
        "_verdict": judgement,
        "_print": False,
        "_lives": collected.samples if any(row.get("failing") for row in judgement["objectives"]) else None,
    }
    with run.phase("report"):
        report = host.call("report", arguments)
        summary, file_notes = report.pop("_lines", []), [*file_notes, *report.pop("_file_notes", [])]
        state.report = report
        state.written = Written(failures=_failures(run), file_notes=file_notes, summary=summary, printed=False)
        if "results_path" in state.report:
            state.identity = identity_of(run)
        require_success(state.report)


def _failures(run: Run) -> dict[str, str]:
    """Return the run's errors, without those of writing the results, which the `report` module records itself."""
    return {phase: message for phase, message in run.failures.items() if phase != "report"}


def finish(run: Run, host: StageHost) -> None:
    """Unlock the cluster, add late errors to the results, print the summary, and name what still runs."""
    if run.check_mode:
        return
    del run.state.to_clean_up, run.state.left_running
    if not (not_stopped := leftovers.after_run(run)):
        interruption.note_nodes_stopped()
    try:
        _finish(run, host)
    finally:
        for line in not_stopped.splitlines():
            host.say(line)


def _finish(run: Run, host: StageHost) -> None:
    for error in _take_down_errors(run):
        run.fail("take-down", error)
    if "note" in run.variables.get("load_lock", {}):
        try:
            with run.phase("lock"):
                require_success(
                    host.call("_run_lock", {"path": run.settings["lock_file"], "run_id": run.id, "state": "absent"})
                )
        except StageError as problem:
            run.fail(problem.phase, str(problem))
    written = run.state.written
    try:
        if written and "results_path" in run.state.report:
            has_unclean_stops = unclean_stops.record(run)
            has_new_sizes = new_clusters.continue_search(run, host)
            if has_unclean_stops or has_new_sizes or written["failures"] != _failures(run):
                _report(run, host)
    finally:
        if (written := run.state.written) and written["summary"]:
            host.show(written["summary"])
            run.state.written = {**written, "printed": True}


def _take_down_errors(run: Run) -> list[str]:
    """Return why nodes could not be stopped, for the first few hosts."""
    errors = {host: run.variables.of_host(host, "take_down_trouble") for host in run.variables.hosts_in_use()}
    hosts = [host for host, error in errors.items() if error]
    overflow = [f"It also failed on {truncate_list(hosts[MAX_HOST_ERRORS:], 3)}."] if hosts[MAX_HOST_ERRORS:] else []
    return [*(_with_item_error(run, host, str(errors[host])) for host in hosts[:MAX_HOST_ERRORS]), *overflow]


def _with_item_error(run: Run, host: str, error: str) -> str:
    """If ``error`` is the message of a loop, which says only that items failed, return that of the first such item."""
    result = run.variables.of_host(host, "ansible_failed_result") or {}
    items = result.get("results", []) if result.get("msg") == error else []
    return next((str(item["msg"]) for item in items if item.get("failed") and item.get("msg")), error)


def verdict(run: Run) -> Verdict:
    report = run.state.report
    green, written = bool(report.get("green")), run.state.written
    full_disk_message = abort.message(run) if abort.record(run) else ""
    errors_recorded = written and written["failures"] == run.failures
    return {
        "stats": {
            "verdict": report.get("verdict", "invalid" if full_disk_message else "error"),
            "green": green,
            "run_id": run.id,
            "results": report.get("results_path", ""),
        },
        "fails": bool(run.errors) if run.check_mode else not green,
        "summarised": bool(written and written["printed"] and errors_recorded),
        "reason": run.first_error or report.get("summary") or full_disk_message or "The run ended without a verdict.",
    }
