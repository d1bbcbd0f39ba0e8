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

from ansible_collections.warren.load.plugins.module_utils.engine.journal import FAULT_OVER
from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import FATAL
from ansible_collections.warren.load.plugins.plugin_utils._phases.step import Step
from ansible_collections.warren.load.plugins.plugin_utils.settings.model import FaultTarget

from .host import Host, require_success
from .run import Run
from .state import Fault, Result

MIN_SETUP_SECONDS = 1.0  # the minimum seconds needed to choose a target and inject a fault
SILENT_KINDS = ("kill", "pause", "cut")  # the kinds of fault during which the target sends nothing


def query_targets(run: Run, host: Host) -> None:
    """Check each of this host's possible fault targets with the `fault` module, and store the results.

    Each result says whether the fault can be injected into the target, and whether another fault is active.
    """
    targets = [one for one in run.fault["candidates"] if one["host"] == run.host] if run.fault else []
    if targets and not run.check_mode:
        run.state.fault_support[run.host] = {
            one["name"]: host.call("fault", {**one["ask"], "state": "queried", "dir": one["dir"]}) for one in targets
        }


def refusals(run: Run) -> list[str]:
    targets = run.fault["candidates"] if run.fault else []
    answers = (run.state.fault_support.get(one["host"], {}).get(one["name"], {}) for one in targets)
    return [answer["reason"] for answer in answers if answer.get("reason")]


def refusal_reason(run: Run) -> str:
    """Return why the fault cannot be injected, or "" if it can."""
    return next(iter(refusals(run)), "")


def injected_faults(run: Run) -> list[Result]:
    """Return the faults that were injected."""
    return [row for fault in run.state.faults.values() for row in fault["rows"]]


def current_target(run: Run) -> FaultTarget:
    name = _current(run)[1]["target"]
    return next(one for one in run.settings["fault"]["candidates"] if one["name"] == name)


def _current(run: Run) -> tuple[str, Fault]:
    return list(run.state.faults.items())[-1]


def _seconds_left(run: Run) -> float:
    return run.settings["fault"]["seconds"] - (time.monotonic() - _current(run)[1]["since"])


def choose_target(run: Run, host: Host, step: Step) -> None:
    """Wait until the next fault is due, and choose its target."""
    plan, first = run.settings["fault"], not run.state.faults
    if not first:
        host.sleep(_seconds_left(run) - MIN_SETUP_SECONDS)
    arguments = {
        **run.settings["connection"],
        "role": plan["role"],
        "kind": plan["kind"],
        # The first request asks for one target per planned fault, so that the run fails early if there are too few.
        "count": plan["count"] if first else 1,
        "hit": [row["target"] for row in injected_faults(run)],
        "anyway": plan["anyway"],
        "beside": run.work_dir if first else None,
        "after": plan["after"],
    }
    with run.phase(step["id"]):
        chosen = require_success(host.call("fault_target", arguments))
    run.state.faults.append(
        Fault(target=chosen["targets"][0], notes=chosen["notes"], since=0.0, rows=[], announced=False)
    )


def inject(run: Run, host: Host) -> None:
    target = current_target(run)
    arguments = {
        **target["ask"],
        **_which(run, target),
        "pid": run.state.fault_support.get(target["host"], {}).get(target["name"], {}).get("pid") or 0,
        "seconds": run.settings["fault"]["seconds"],
    }
    result = host.call("fault", arguments)
    if result.get("failed"):  # the fault may have taken effect anyway
        _undo(run, host)
    require_success(result)
    key, fault = _current(run)
    fault["since"], fault["rows"] = time.monotonic(), _located(result["faults"], target)
    run.state.faults[key] = fault


def announce(run: Run, host: Host) -> None:
    """Tell the user and the `recovery` phase which node the fault was injected into.

    The phase is notified through a marker file, and uses the file's timestamp as the time of the fault.
    """
    key, fault = _current(run)
    host.files().write(f"{run.work_dir}/hit-{fault['target']}", "")
    host.say(" ".join([f"Injected fault {run.settings['fault']['kind']} on {fault['target']}.", *fault["notes"]]))
    run.state.faults[key] = fault | {"announced": True}


def hold_fault(run: Run, host: Host) -> None:
    """Keep the fault active for its planned duration by renewing its lease, then undo it.

    A fault that kills a process has no lease to renew.
    """
    target, interval = current_target(run), float(run.variables.get("load_fault_renewal"))
    step_failed = not _current(run)[1]["announced"]
    while not step_failed and run.settings["fault"]["kind"] not in FATAL and _seconds_left(run) > 0:
        host.call("fault", {"state": "renewed", "dir": target["dir"], "run_id": run.id})
        host.sleep(min(interval, _seconds_left(run)))
    require_success(_undo(run, host))


def _undo(run: Run, host: Host) -> Result:
    """Undo the current fault, and record how it ended.

    Return the result of the undo call if that failed. Otherwise return the result of the follow-up status query.
    """
    target = current_target(run)
    which = _which(run, target)
    undone = host.call("fault", {"state": "undone", **which})
    queried = host.call("fault", {"state": "queried", "dir": target["dir"]})
    ours = [row for row in queried.get("faults", []) if (row["run_id"], row["id"]) == (run.id, which["id"])]
    if began := [row for row in ours if row["began"]]:
        key, fault = _current(run)
        fault["rows"] = _located(began, target)
        run.state.faults[key] = fault
    return undone if undone.get("failed") else queried


def _which(run: Run, target: FaultTarget) -> dict[str, str]:
    return {"dir": target["dir"], "id": f"{run.settings['fault']['kind']}-{target['name']}", "run_id": run.id}


def _located(found: list[Result], target: FaultTarget) -> list[Result]:
    return [row | {"host": target["host"], "own_clock": not target["ask"]["shares_kernel"]} for row in found]


def finish(run: Run, host: Host, step: Step) -> None:
    """Record the faults, and tell the recovery step that no more faults follow and which nodes will stay down."""
    injected = injected_faults(run)
    run.state.records[step["key"]] = {"measurements": {"rows": injected}}
    over = {"lost": killed(run), "silent": any(row["kind"] in SILENT_KINDS for row in injected)}
    host.files().write(f"{run.work_dir}/{FAULT_OVER}", json.dumps(over))


def killed(run: Run) -> list[str]:
    return [row["target"] for row in injected_faults(run) if row["kind"] in FATAL]


def was_attempted(run: Run) -> bool:
    return bool(run.fault and run.state.began)


def decide_on_restore(run: Run, _host: Host) -> None:
    """Decide whether to restore the nodes after a fault.

    They are restored only if these playbooks started the cluster and it keeps running after the run.
    """
    started = (
        run.variables.of_host(name, variable)
        for name in run.settings["manager_hosts"]
        for variable in ("manager_founded", "manager_joined")
    )
    stays = bool(run.settings["kept_nodes"]) or any(
        one["labels"].get("run") != "yes" for one in started if one and "labels" in one
    )
    run.state.restores = was_attempted(run) and run.settings["ours"] and stays
