# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last stages: judge the run, write its results, and give the verdict."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import typing as t
from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager

from ....module_utils.judge.judging import Objectives
from ....module_utils.judge.rows import FAILED_START, ObjectiveError, load_rows
from ....module_utils.records.measurements.capacity import CapacityResult
from ....module_utils.records.measurements.endings import WatchedStop
from ....module_utils.records.run_names import seed_of
from ....module_utils.records.shapes import load
from ....module_utils.text.units import truncate_list
from ...ansible_glue.command_line import FROM_PARENT
from ...display.bugs import BUGS, bug_message
from ...measure.clocks import Clocks
from ...phases import PHASES
from ...phases.capacity import Capacity
from ...settings.model import Settings
from .. import abort, interruption
from ..begin.prepare import identity_of
from ..collected_measurements import CollectedMeasurements
from ..load import lost_hosts
from ..nodes import leftovers, start_blame
from ..run import Run
from ..stage_host import StageError, StageHost, require_success
from ..state import Result, RunState, Written
from ..task_variables import Variables
from . import log_keeping, new_clusters, salvage
from .verdict import Case, Ruling, Setup, judge

MAX_HOST_ERRORS = 3  # the maximum number of hosts whose errors from stopping the nodes are quoted
# The variables in which the roles register the stop of each kind of node.
_REGISTERED = {"manager": "manager_stop", "worker": "worker_stop"}


class Verdict(t.TypedDict):
    stats: dict[str, object]  # the statistics to pass to ansible-runner and AWX
    fails: bool
    reason: str
    summarised: bool  # whether the printed summary covers the reason


def conclude(run: Run, host: StageHost) -> Result | None:
    """Judge the run and write its results. If preflight refused the run, only junit.xml is written.

    The summary is printed by finish(), because an error may yet change the verdict.
    A red run returns the hosts whose logs it keeps. The caller must fetch those, and then call write_results().
    """
    state = run.state
    if run.check_mode:
        return None
    failed_to_start = state.start_crashes or start_blame.measurement(run) or start_blame.bed_record(run)
    if not (state.plan or failed_to_start or (run.errors and "preflight" not in run.broken)):
        return None
    if run.settings["profile"]:
        arguments = _profile_arguments(CollectedMeasurements(run), run.settings, state, run.clocks)
        state.profiles = host.call("_profile_report", {"folder": run.profiles_dir, **arguments})
    try:
        lost_hosts.find(run, host)
    except BUGS as error:
        run.fail("judge", bug_message(error))
    state.written = None
    write_results(run, host)
    log_hosts = log_keeping.choose(run.settings, state, run.inventory_samplers)
    return {"hosts": log_hosts} if log_hosts else None


def _judge(
    case: Case, bug: str, select: Callable[[], Objectives], state: RunState, timed: AbstractContextManager[None]
) -> Ruling:
    """Judge the run. If that fails, the ruling says why, so that the measurements are still written."""
    try:
        with timed:
            if bug:
                raise StageError(bug)
            try:
                ruling = judge(dataclasses.replace(case, objectives=select(), owed=(state.plan or {}).get("owed", [])))
            except ObjectiveError as error:  # the user's file has changed since the run began
                raise StageError(str(error)) from error
            except BUGS as error:
                raise StageError(bug_message(error)) from error
    except StageError as error:
        return judge(dataclasses.replace(case, why_unjudged=str(error)))
    state.judgement = ruling.judgement
    return ruling


def _start_objectives(
    objectives: list[Result], settings: Settings, marks: list[str], start: Iterable[str]
) -> Objectives:
    """Return the objectives of a run whose cluster did not come up. ``start`` names what was measured of that."""
    measured = {f"start.{name}" for name in start}
    rows = [row for row in objectives if FAILED_START in row.get("scenarios", ()) and row["path"] in measured]
    return Objectives(load_rows(rows), settings["scale"], FAILED_START, settings["fail_at"], marks)


def _profile_arguments(
    collected: CollectedMeasurements, settings: Settings, state: RunState, clocks: Clocks
) -> dict[str, object]:
    collected, outcome, _bug = salvage.measure(collected)
    measured = [(phase, phase.result_of(collected.by_phase.get(name))) for name, phase in PHASES.items()]
    # If the run keeps its services, report 0 as removed, which disables the leak check on the profiles.
    created_counts = (phase.services_created(measurements) for phase, measurements in measured)
    removed_services = 0 if settings["keep"] else sum(created_counts)
    churned = outcome["measurements"].leaks.churned
    failed_starts = [
        result for watched in state.watched.values() for result in watched["profilers"] if "pid" not in result
    ]
    return {
        "results": failed_starts
        + [clocks.convert(result) for host in state.collected.values() for result in host["profilers"]],
        "services": removed_services if churned is None else churned,
        **{
            name: value
            for phase, measurements in measured
            for name, value in phase.profile_arguments(measurements).items()
        },
        "note": settings["profile_note"],
    }


def write_results(run: Run, host: StageHost) -> None:
    """Judge the run, write its results with the `report` module, and store the summary. Raises StageError."""
    collected, outcome, bug = salvage.measure(CollectedMeasurements(run))
    state, settings, preflight = run.state, run.settings, collected.preflight
    environment, start = collected.environment, outcome["measurements"].start
    case = Case(
        outcome, setup=Setup(environment, run.marks, settings["judged_fixed"]), further_misses=state.further_misses
    )

    def select() -> Objectives:
        return run.select_objectives() if state.plan else _start_objectives(run.objectives, settings, run.marks, start)

    outcome, judgement = _judge(case, bug, select, state, run.phase("judge")) if state.plan or start else judge(case)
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
        "findings": [*collected.findings(outcome["problems"]), *file_notes, *log_keeping.notes(state)],
        "_verdict": judgement,
        "_print": False,
        "_lives": collected.samples if any(row.get("failing") for row in judgement["objectives"]) else None,
    }
    with run.phase("report"):
        report = host.call("report", arguments)
        summary, file_notes = report.pop("_lines", []), [*file_notes, *report.pop("_file_notes", [])]
        state.report = report
        state.written = Written(failures=_failures(run.failures), file_notes=file_notes, summary=summary, printed=False)
        if "results_path" in state.report:
            state.identity = identity_of(run)
        require_success(state.report)


def _failures(failures: dict[str, str]) -> dict[str, str]:
    """Return the run's errors, without those of writing the results, which the `report` module records itself."""
    return {phase: message for phase, message in failures.items() if phase != "report"}


def finish(run: Run, host: StageHost) -> None:
    """Unlock the cluster, add late errors to the results, print the summary, and name what still runs."""
    state, settings, variables = run.state, run.settings, run.variables
    if run.check_mode:
        return
    del state.to_clean_up, state.left_running
    if not (not_stopped := leftovers.after_run(run)):
        interruption.note_nodes_stopped()
    with _closing_output(state, host, not_stopped):
        for error in _take_down_errors(variables):
            run.fail("take-down", error)
        if "note" in variables.get("load_lock", {}):
            try:
                with run.phase("lock"):
                    lock = {"path": settings["lock_file"], "run_id": run.id, "state": "absent"}
                    require_success(host.call("_run_lock", lock))
            except StageError as problem:
                run.fail(problem.phase, str(problem))
        if not (written := state.written) or "results_path" not in state.report:
            return
        # A cluster that did not come up has its own verdict.
        if stops := dict(_unclean_stops(run.id, settings, variables) if state.plan else ()):
            for node, stop in stops.items():
                state.endings[node] = stop.ending
            log_keeping.keep_after_stop(settings, state, variables, stops)
        is_one_size = "warren_load_capacity_max" in variables.get(FROM_PARENT, ())
        key = next((step["key"] for step in run.schedule.steps if step["phase"] == Capacity.name), None)
        may_search = key and run.owns_cluster and not (is_one_size or run.errors)
        if search := _open_search(CollectedMeasurements(run)) if may_search else None:
            if error := new_clusters.continue_search(settings, state, host, search):
                run.fail(new_clusters.PHASE, error)
            state.records[str(key)] |= {"measurements": search}
        if stops or search or written["failures"] != _failures(run.failures):
            write_results(run, host)


@contextlib.contextmanager
def _closing_output(state: RunState, host: StageHost, not_stopped: str) -> Iterator[None]:
    """Print the summary and what still runs, even if the block fails."""
    try:
        yield
    finally:
        if (written := state.written) and written["summary"]:
            host.show(written["summary"])
            state.written = {**written, "printed": True}
        for line in not_stopped.splitlines():
            host.say(line)


def _open_search(collected: CollectedMeasurements) -> CapacityResult | None:
    """Return the capacity search, if it needs more sizes. The samplers may have found a miss that it could not see."""
    measured = salvage.measure(collected)
    search = measured.outcome["measurements"].capacity
    return search if not measured.bug and new_clusters.is_open(search) else None


def _take_down_errors(variables: Variables) -> list[str]:
    """Return why nodes could not be stopped, for the first few hosts."""
    errors = {host: variables.of_host(host, "take_down_trouble") for host in variables.hosts_in_use()}
    hosts = [host for host, error in errors.items() if error]
    overflow = [f"It also failed on {truncate_list(hosts[MAX_HOST_ERRORS:], 3)}."] if hosts[MAX_HOST_ERRORS:] else []
    return [*(_with_item_error(variables, host, str(errors[host])) for host in hosts[:MAX_HOST_ERRORS]), *overflow]


def _with_item_error(variables: Variables, host: str, error: str) -> str:
    """If ``error`` is the message of a loop, which says only that items failed, return that of the first such item."""
    result = variables.of_host(host, "ansible_failed_result") or {}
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


def _unclean_stops(run_id: str, settings: Settings, variables: Variables) -> Iterator[tuple[str, WatchedStop]]:
    for kind, variable in _REGISTERED.items():
        for host in settings["manager_hosts" if kind == "manager" else "worker_hosts"]:
            result = variables.of_host(host, variable) or {}
            if unclean := result.get("_unclean", {}).get(run_id):
                stop = load(WatchedStop, unclean)
                stop.ending.node = _node_name(settings, host, kind)
                yield stop.ending.node, stop


def _node_name(settings: Settings, host: str, kind: str) -> str:
    """Return the name under which the node is sampled. A worker beside a manager has another than its host."""
    names = (
        process["name"]
        for sampler in settings["samplers"]
        for process in sampler["processes"]
        if process["kind"] == kind and process["name"] in (host, f"{host}-worker")
    )
    return next(names, host)
