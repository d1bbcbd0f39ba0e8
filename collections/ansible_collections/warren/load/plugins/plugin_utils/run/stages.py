# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Map stage names to their functions, in the order in which the playbooks call them."""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ..display.bugs import BUGS, bug_message
from ..phases import TASKS
from ..phases.step import Step
from ..results.redaction import collect_secrets
from . import abort
from .begin import check, prepare, survey
from .end import cleanup, conclude, log_keeping
from .load import capture_requests, faults, generators, kills, own_commands, reconnects, steps, unstartable, watch
from .nodes import (
    container_trial,
    firewalls,
    leftovers,
    manager_namespaces,
    node_starts,
    sandbox_hosts,
    start_blame,
    worker_hosts,
)
from .reserve import NO_SPACE
from .run import Run
from .stage_host import StageError, StageHost
from .state import Result

PROCESS_AGE_MARGIN = 10.0  # margin in seconds, added to a task's timeout when looking for its leftover processes


def record_error(run: Run, _host: StageHost) -> Result | None:
    """Record the failure that a rescue section caught.

    If a user's task timed out, return the hosts on which its processes may still be running.
    """
    result, task = run.variables.raw("ansible_failed_result"), run.variables.raw("ansible_failed_task")
    message, name = str(result.get("msg") or "unknown"), task["name"] or task["action"]
    step: Step | None = run.variables.get("load_step")
    if step:
        if step["tasks"] and task["no_log"]:
            message = "no_log hides why"
        elif step["tasks"]:
            raw, templar, _loader = run.variables.context
            message = collect_secrets(raw, templar.template, all_hosts=True).out_of(message)
        run.fail(
            step["id"], f'Step {step["id"]} failed in task "{name}": {message}' if step["phase"] == TASKS else message
        )
        run.state.records.setdefault(step["key"], {})
        return _leftover_process_search(run, step, result, task) if step["phase"] == TASKS else None
    if run.host in run.state.generators_to_prepare:
        run.state.generators[run.host] = result.get("_reason") or message
    else:
        run.fail(result.get("phase") or run.variables.get("load_phase") or name, message)
    return None


def _leftover_process_search(run: Run, step: Step, result: Result, task: Result) -> Result | None:
    """Return where and how to search for the leftover processes of a user's task, or None if it did not time out.

    The result has the hosts to search, the maximum process age in seconds, and the task's ``become`` flag.
    """
    items = [item for item in result.get("results") or [result] if isinstance(item, dict)]
    timed_out = any("timedout" in item or "expected time frame" in str(item.get("msg")) for item in items)
    if not (task["no_log"] or timed_out):
        return None
    # A looped task records only its last delegate_to host, so also try the loop items, which are often host names.
    candidates = (run.host, task["delegate_to"], *(item.get(item.get("ansible_loop_var")) for item in items))
    known_hosts = {run.host, "localhost", *run.variables.group("all")}
    hosts = (host for host in candidates if isinstance(host, str) and host in known_hosts)
    return {
        "timed_out_on": list(dict.fromkeys(hosts)),
        # In a looped task, the `timeout` keyword may still be an unresolved template.
        "seconds": len(items) * (task["timeout"] if isinstance(task["timeout"], int) else step["timeout"])
        + PROCESS_AGE_MARGIN,
        "become": task["become"] is True,
    }


def check_inputs(run: Run, host: StageHost) -> None:
    check.check(run, host)
    survey.choose_hosts(run, host)


def inspect(run: Run, host: StageHost) -> None:
    watch.inspect(run, host)
    worker_hosts.find_registry(run, host)


def watch_host(run: Run, host: StageHost, name: str) -> None:
    faults.query_targets(run, host)  # the targets are known only once all hosts have been inspected
    watch.watch(run, host, name)


def end_steps(run: Run, host: StageHost) -> Result:
    with contextlib.suppress(OSError):  # the cleanup must run even if no error can be recorded
        steps.find_lost_step(run, host)
    return cleanup.clean_up(run, host)


def collect(run: Run, host: StageHost, name: str) -> None:
    watch.collect(run, host, name)
    node_starts.find_unwatched_crashes(run, host, name)


RUN_STAGES: dict[str, Callable[[Run, StageHost], Result | None]] = {
    "admit_clients": firewalls.admit,
    "check": check_inputs,
    "choose_hosts_for_cluster": survey.choose_hosts_for_cluster,
    "survey": survey.survey,
    "decide": survey.decide,
    "decide_on_cluster": survey.decide_on_cluster,
    "begin": check.begin,
    "replace": survey.replace,
    "create_sandbox_hosts": sandbox_hosts.create,
    "create_manager_namespaces": manager_namespaces.create,
    "restrict_ports": firewalls.restrict,
    "try_container": container_trial.start,
    "count_starts": node_starts.count,
    "record_failed_start": node_starts.record_failure,
    "choose_workers": worker_hosts.choose,
    "record_missing_worker": worker_hosts.record_missing,
    "count_workers": worker_hosts.count,
    "confirm_cluster": leftovers.confirm_cluster,
    "prepare_generator": generators.prepare_generator,
    "inspect": inspect,
    "prepare": prepare.prepare,
    "share": generators.share,
    "close_lane": steps.close_lane,
    "wait_for_lanes": steps.wait_for_lanes,
    "record_dropped_hosts": steps.record_dropped_hosts,
    "end_steps": end_steps,
    "decide_on_restore": faults.decide_on_restore,
    "conclude": conclude.conclude,
    "report_logs": conclude.write_results,
    "remove_firewall": firewalls.remove,
    "remove_sandbox_hosts": sandbox_hosts.remove,
    "remove_manager_namespaces": manager_namespaces.remove,
    "finish": conclude.finish,
    "record_error": record_error,
    "remove_abandoned": leftovers.remove_abandoned,
    "find_nodes": watch.find_nodes,
    "stop_watching": watch.stop_watching,
}
# These stage functions take the current step (the variable load_step) as their third argument.
STEP_STAGES: dict[str, Callable[[Run, StageHost, Step], Result | None]] = {
    "start_step": steps.start,
    "choose_fault_target": faults.choose_target,
    "inject_fault": faults.inject,
    "announce_fault": faults.announce,
    "keep_fault": faults.hold_fault,
    "finish_faults": faults.finish,
    "choose_victims": kills.choose,
    "await_replacements": kills.await_replacements,
    "watch_unstartable": unstartable.watch,
    "run_step_module": steps.run_and_keep,
    "watch_reconnects": reconnects.watch,
    "finish_task_file": steps.finish_task_file,
    "join_step": steps.join,
}
# These stage functions take the name of the host that the task connects to as their third argument.
HOST_STAGES: dict[str, Callable[[Run, StageHost, str], None]] = {
    "read_manager_log": start_blame.read_manager_log,
    "watch": watch_host,
    "ask_worker": steps.ask_worker,
    "compare_commands": own_commands.compare,
    "kill_victims": kills.kill,
    "remove_unstartable": unstartable.remove,
    "request_capture": capture_requests.request_capture,
    "signal_steady_load": capture_requests.signal_steady_load,
    "collect": collect,
    "keep_logs": log_keeping.keep,
}
# No rescue section catches a failure of these stages, so Ansible would skip the cleanup and leave the nodes running.
UNRESCUED = (
    *("record_error", "join_step", "close_lane", "wait_for_lanes", "record_dropped_hosts", "share"),
    *("inspect", "watch", "collect", "decide_on_restore"),
)
AFTER_FAILED_START = ("record_failed_start", "record_missing_worker")
ON_FAULT_TARGET = ("inject_fault", "keep_fault")


def run_stage(stage: str, run: Run, host: StageHost, name: str = "") -> Result:
    """Run the named stage, and return the result for its Ansible task. Raises StageError."""
    if stage in (*STEP_STAGES, *AFTER_FAILED_START, "inspect", "end_steps", "collect", "conclude"):
        abort.is_aborted(run)  # on a full disk, this makes room for the stage
    try:
        return _dispatch(stage, run, host, name)
    except StageError:
        if stage in STEP_STAGES and stage not in ON_FAULT_TARGET:
            abort.check_generator(run, host)
        raise
    except OSError as error:
        if error.errno not in NO_SPACE:
            raise
        abort.after_failed_write(run, error)
        if stage in UNRESCUED:
            return {}
        raise StageError(abort.message(run)) from error
    except BUGS as error:
        if stage not in UNRESCUED:
            raise
        run.fail("resources" if stage == "collect" else stage, bug_message(error))
        return {}


def _dispatch(stage: str, run: Run, host: StageHost, name: str) -> Result:
    if stage in HOST_STAGES:
        HOST_STAGES[stage](run, host, name)
        return {}
    if stage in STEP_STAGES:
        return STEP_STAGES[stage](run, host, run.schedule.step(run.variables.get("load_step")["key"])) or {}
    return RUN_STAGES[stage](run, host) or {}
