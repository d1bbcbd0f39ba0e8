# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages that inject faults and control their timing.

If a fault's lease is not renewed, for example because the playbook died, a watchdog on the target's host undoes the
fault.
"""

from __future__ import annotations

import json
import time

from ....module_utils.generator.engine.fault_marks import HITTING
from ....module_utils.node.faults.fault_kinds import FATAL, RESTARTING, UNRESPONSIVE_KINDS
from ....module_utils.records.journal import FAULT_MARKER_PREFIX, FAULT_OVER, FAULT_STAYS
from ....module_utils.records.measurements.faults import HostFault
from ....module_utils.records.shapes import load
from ...measure.faults.fault_exits import stays_down
from ...phases.recovery import RecoveryPhase
from ...phases.step import Step
from ...settings import fault_plans
from ...settings.model import FaultPlan, FaultTarget
from .. import abort
from ..run import Run
from ..stage_host import StageError, StageHost, require_success
from ..state import Result, TargetedFault

MIN_SETUP_SECONDS = 1.0  # the minimum seconds needed to choose a target and inject a fault
RENEWAL_INTERVAL = 8.0  # seconds between renewals of a fault's lease. A fault whose lease expires is undone.


def _candidates(run: Run) -> dict[str, FaultTarget]:
    """Return the possible targets of all faults. The key is the node's name, plus the id of any step but the first."""
    steps = run.fault_steps
    return {_support_key(run, step, target): target for step in steps for target in run.fault_of(step)["candidates"]}


def _support_key(run: Run, step: Step, target: FaultTarget) -> str:
    return target["name"] if step["id"] == run.fault_steps[0]["id"] else f"{target['name']} {step['id']}"


def query_targets(run: Run, host: StageHost) -> None:
    """Check each of this host's possible fault targets with the `fault` module, and store the results.

    Each result says whether the fault can be injected into the target, and whether another fault is active.
    """
    targets = {key: target for key, target in _candidates(run).items() if target["host"] == run.host}
    if targets and not run.check_mode:
        run.state.fault_support[run.host] = {
            key: host.call("fault", {**target["ask"], "state": "queried", "dir": target["dir"]})
            for key, target in targets.items()
        }


def refusals(run: Run) -> list[str]:
    """Return the reasons that the possible targets gave for refusing their fault."""
    answers = (run.state.fault_support.get(target["host"], {}).get(key, {}) for key, target in _candidates(run).items())
    return [answer["reason"] for answer in answers if answer.get("reason")]


def refusal_reason(run: Run) -> str:
    """Return why the fault cannot be injected, or "" if it can."""
    plans = [] if run.settings["ours"] else map(run.fault_of, run.fault_steps)
    # A worker that was not found counts too. Preflight says what is wrong with its host.
    workers, generator = len(run.worker_names) + run.settings["hollow_workers"], run.settings["generator"]
    worker_plans = (plan for plan in plans if plan["role"] == "worker")
    errors = [error for plan in worker_plans for error in fault_plans.found_worker_errors(plan, workers, generator)]
    return next(iter([*errors, *refusals(run)]), "")


def injected_faults(run: Run, step: Step | None = None) -> list[Result]:
    """Return the faults that were injected: all of them, or those of one step."""
    faults = (fault for fault in run.state.faults.values() if step is None or fault["step"] == step["key"])
    return [row for fault in faults for row in fault["rows"]]


def turns(run: Run) -> list[int]:
    """Return the numbers of the faults that the current step injects."""
    return list(range(run.fault_of(run.schedule.step(run.variables.get("load_step")["key"]))["count"]))


def current_host(run: Run) -> str:
    return _current(run)[1]["host"]


def _current(run: Run) -> tuple[str, TargetedFault]:
    """Return ``(key in state.faults, fault)`` for the fault whose target was chosen last."""
    return list(run.state.faults.items())[-1]


def _target(run: Run, plan: FaultPlan) -> FaultTarget:
    name = _current(run)[1]["target"]
    return next(target for target in plan["candidates"] if target["name"] == name)


def _seconds_left(run: Run, plan: FaultPlan) -> float:
    return plan["seconds"] - (time.monotonic() - _current(run)[1]["since"])


def _marker_dir(run: Run, step: Step) -> str:
    """Return the folder in which the other steps look for the markers of this step's fault."""
    return f"{run.work_dir}/{step['fault']['keys'][RecoveryPhase.name]}" if step["fault"]["steady"] else run.work_dir


def choose_target(run: Run, host: StageHost, step: Step) -> None:
    """Wait until the next fault is due, and choose its target."""
    plan, is_first = run.fault_of(step), all(fault["step"] != step["key"] for fault in run.state.faults.values())
    abort.sleep(run, host, 0.0 if is_first else _seconds_left(run, plan) - MIN_SETUP_SECONDS)
    arguments = {
        **run.settings["connection"],
        "role": plan["role"],
        "kind": plan["kind"],
        # The first request asks for one target per planned fault, so that the run fails early if there are too few.
        "count": plan["count"] if is_first else 1,
        "hit": _spared_nodes(run, step, plan),
        "anyway": plan["anyway"],
        "beside": _marker_dir(run, step) if is_first else None,
        "after": plan["after"],
        "_fixed": run.settings["fixed"],
    }
    with run.phase(step["id"]):
        choice = host.call("fault_target", arguments)
        abort.require_running(run)
        name = require_success(choice)["targets"][0]
        target_host = next((target["host"] for target in plan["candidates"] if target["name"] == name), None)
        if target_host is None:
            raise StageError(
                f"The fault cannot hit {name}, which is no {plan['role']} with a process of its own on a listed host: "
                "list its host in the inventory, or choose another warren_load_fault_target."
            )
        if plan["kind"] in RESTARTING and run.settings["simulated"]:
            _require_first_leader(run, choice["leader"])
    run.state.faults.append(
        TargetedFault(
            step=step["key"], target=name, host=target_host, notes=choice["notes"], since=0.0, rows=[], announced=False
        )
    )
    abort.write_marker(run, host, f"{_marker_dir(run, step)}/{HITTING}{name}")


def _require_first_leader(run: Run, leader: str) -> None:
    """Require the first manager to lead: a restarted simulated manager rejoins with its address and token."""
    founder = run.settings["managers"][0]["name"]
    if leader != founder:
        raise StageError(
            f"The simulator can restart a follower only while {founder} leads, but {leader} does: use a new cluster, "
            "and put the restart before any fault on the leader."
        )


def _spared_nodes(run: Run, step: Step, plan: FaultPlan) -> list[str]:
    """Return the nodes that this step must not hit. Earlier steps' targets are spared while others are left."""
    names = [target["name"] for target in plan["candidates"]]
    earlier_targets = list(dict.fromkeys(row["target"] for row in injected_faults(run) if row["target"] in names))
    unhit_count = len(names) - len(earlier_targets) - (plan["role"] == "follower")
    if unhit_count > 0 and plan["kind"] not in FATAL:
        return earlier_targets
    return list(dict.fromkeys([*killed(run), *(row["target"] for row in injected_faults(run, step))]))


def inject(run: Run, host: StageHost, step: Step) -> None:
    plan = run.fault_of(step)
    target = _target(run, plan)
    support = run.state.fault_support.get(target["host"], {}).get(_support_key(run, step, target), {})
    was_restarted = any(row["kind"] in RESTARTING and row["target"] == target["name"] for row in injected_faults(run))
    pid = 0 if was_restarted else support.get("pid") or 0
    arguments = {**target["ask"], **_fault_identity(run, target), "pid": pid, "seconds": plan["seconds"]}
    result = host.call("fault", arguments)
    if result.get("failed"):  # the fault may have taken effect anyway
        undo_result = _undo(run, host, target)
        if undo_result.get("failed") and undo_result.get("msg") != result.get("msg"):
            result = result | {"msg": f"{result.get('msg')} {undo_result.get('msg')}"}
    require_success(result)
    key, fault = _current(run)
    fault["since"], fault["rows"] = time.monotonic(), _with_host(result["faults"], target)
    run.state.faults[key] = fault


def announce(run: Run, host: StageHost, step: Step) -> None:
    """Tell the user and the `recovery` phase which node the fault was injected into.

    The phase is notified through a marker file, and uses the file's timestamp as the time of the fault.
    """
    key, fault = _current(run)
    abort.write_marker(run, host, f"{_marker_dir(run, step)}/{FAULT_MARKER_PREFIX}{fault['target']}")
    host.say(" ".join([f"Injected fault {run.fault_of(step)['kind']} on {fault['target']}.", *fault["notes"]]))
    run.state.faults[key] = fault | {"announced": True}


def hold_fault(run: Run, host: StageHost, step: Step) -> None:
    """Keep the fault active for its planned duration by renewing its lease, then undo it.

    A fault that kills a process has no lease to renew.
    """
    plan = run.fault_of(step)
    target, step_failed = _target(run, plan), not _current(run)[1]["announced"]
    renewed_at = _current(run)[1]["since"]  # the injection started the lease
    while not step_failed and plan["kind"] not in FATAL:
        host.sleep(min(renewed_at + RENEWAL_INTERVAL - time.monotonic(), _seconds_left(run, plan)))
        if _seconds_left(run, plan) <= 0 or abort.is_aborted(run):
            break
        host.call("fault", {"state": "renewed", "dir": target["dir"], "run_id": run.id})
        renewed_at = time.monotonic()
    require_success(_undo(run, host, target))


def _undo(run: Run, host: StageHost, target: FaultTarget) -> Result:
    """Undo the current fault, and record how it ended.

    Return the result of the undo call if that failed. Otherwise return the result of the follow-up status query.
    """
    identity = _fault_identity(run, target)
    undo_result = host.call("fault", {"state": "undone", **identity})
    query_result = host.call("fault", {"state": "queried", "dir": target["dir"]})
    own_rows = [row for row in query_result.get("faults", []) if (row["run_id"], row["id"]) == (run.id, identity["id"])]
    key, fault = _current(run)
    if begun_rows := [row for row in own_rows if row["began"]]:
        fault["rows"] = _with_host(begun_rows, target)
    if undo_result.get("failed"):
        fault["rows"] = [row | {"error": undo_result.get("msg")} for row in fault["rows"]]
    run.state.faults[key] = fault
    return undo_result if undo_result.get("failed") else query_result


def still_active(run: Run) -> list[Result]:
    """Return the faults whose undo failed, so that the cluster cannot be expected to recover from them."""
    return [row for row in injected_faults(run) if "error" in row and row["kind"] not in FATAL and not row["ended"]]


def _fault_identity(run: Run, target: FaultTarget) -> dict[str, str]:
    """Return the arguments that identify the current fault to the `fault` module."""
    hit_count = sum(fault["target"] == target["name"] for fault in run.state.faults.values())
    fault_id = f"{target['ask']['kind']}-{target['name']}" + (f"-{hit_count}" if hit_count > 1 else "")
    return {"dir": target["dir"], "id": fault_id, "run_id": run.id}


def _with_host(rows: list[Result], target: FaultTarget) -> list[Result]:
    """Return the rows of a fault with the target's process and host, and whether that host has a clock of its own."""
    place = {"process": target["process"], "host": target["host"], "own_clock": not target["ask"]["shares_kernel"]}
    return [row | place for row in rows]


def finish(run: Run, host: StageHost, step: Step) -> None:
    """Record the faults, and tell the recovery step that no more faults follow and which nodes will stay down."""
    injected = injected_faults(run, step)
    run.state.records[step["key"]] = {"measurements": {"rows": injected, "role": run.fault_of(step)["role"]}}
    lost = [row["target"] for row in injected if stays_down(load(HostFault, row))]
    summary = {"lost": lost, "silent": any(row["kind"] in UNRESPONSIVE_KINDS for row in injected)}
    if still_active(run):
        abort.touch_marker(run, host, f"{run.work_dir}/{FAULT_STAYS}")
    if step["fault"]["steady"]:  # the folder is missing if the recovery step did not start
        host.append(f"{_marker_dir(run, step)}/{FAULT_OVER}", "")
    abort.write_marker(run, host, f"{_marker_dir(run, step)}/{FAULT_OVER}", json.dumps(summary))


def killed(run: Run) -> list[str]:
    """Return the nodes that stay down after their fault."""
    return [row["target"] for row in injected_faults(run) if stays_down(load(HostFault, row))]


def was_attempted(run: Run) -> bool:
    return bool(run.state.faults)


def decide_on_restore(run: Run, _host: StageHost) -> None:
    """Decide whether to restore the nodes after a fault.

    They are restored only if these playbooks started the cluster and it keeps running after the run.
    """
    start_results = (
        run.variables.of_host(name, variable)
        for name in run.settings["manager_hosts"]
        for variable in ("manager_founded", "manager_joined")
    )
    cluster_stays = bool(run.settings["kept_nodes"]) or any(
        result["labels"].get("run") != "yes" for result in start_results if result and "labels" in result
    )
    run.state.restores = was_attempted(run) and run.settings["ours"] and cluster_stays
