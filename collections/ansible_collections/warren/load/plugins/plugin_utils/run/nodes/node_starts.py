# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record how the nodes started: the first manager's attempts, and every crash at start-up."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ....module_utils.api.known_defects import START_PANIC
from ....module_utils.judge.cause_key import crash_site
from ....module_utils.records.measurements.start import StartCrashRow
from ....module_utils.records.sampling import SamplerResult
from ....module_utils.records.shapes import load
from ....module_utils.text.units import pluralize
from ...measure.processes import start_crashes
from ..run import Run
from ..stage_host import StageError, StageHost
from ..state import Result
from . import container_trial, start_blame

# The variables in which the roles register the start of each kind of node.
_REGISTERED = {"manager": ("manager_founded", "manager_joined"), "worker": ("worker_start",)}


def count(run: Run, host: StageHost) -> None:
    """Record the first manager's attempts. Outside a load test, which has a verdict, also report crashes."""
    start_counts, earlier_counts = run.variables.get("manager_founded")["_starts"], run.state.manager_starts
    run.state.manager_starts = {name: number + earlier_counts.get(name, 0) for name, number in start_counts.items()}
    if _has_verdict(run):
        return
    if not run.state.start_crashes:
        _fail_if_exited(run, host)
    if start_counts["known_panics"]:
        panic_text = (
            f"{run.host} panicked in {start_counts['known_panics']} of {pluralize(start_counts['attempts'], 'start')}"
        )
        if START_PANIC.id in run.settings["fixed"]:
            raise StageError(f"{panic_text}, although warren_load_fixed lists {START_PANIC.id}.")
        host.say(f"{panic_text}: this is the known defect {START_PANIC.id}.")


def record_failure(run: Run, host: StageHost) -> None:
    """Record the crash, if any, behind the failure that a rescue section caught while nodes were started."""
    result = run.variables.get("ansible_failed_result") or {}
    token_request = run.variables.get("manager_token") or {}  # its own task never fails, to hide the token
    if run.settings["_hybrid"]:
        container_trial.record_failed_start(run, str(result.get("msg") or "its containerd was not prepared"))
    start_blame.record(
        run, token_request if "_symptom" in token_request else result, is_worker=run.host in run.state.missing_workers
    )
    if result.get("_crash"):
        crash = load(StartCrashRow, result["_crash"])
        if _was_refused(run, crash):
            run.state.failed_joins[run.host] = True
        # A node also exits with an error if it cannot join or restart, which may be the fault of its host or cluster.
        is_founder = (run.variables.get("manager_founded") or {}).get("_crash") == crash and not run.state.restores
        if is_founder or crash.stack or (crash.code or 0) < 0:
            _record(run, host, crash)
    elif not _has_verdict(run):  # a load test checks for exits when it collects its samples
        _fail_if_exited(run, host)


def find_unwatched_crashes(run: Run, host: StageHost, name: str) -> None:
    """Record the nodes on host ``name`` that seemed ready, but exited before the run began to measure them."""
    samplers = load(list[SamplerResult], run.state.collected[name]["samplers"])
    unseen_nodes = {row.name for sampler in samplers for row in sampler.not_found}
    for crash in _exited_nodes(run, host, name, unseen_nodes if run.state.plan else None):
        run.state.start_crashes[crash.node] = crash
    if all_crashes := [] if run.errors else crashes(run):
        run.fail("bring-up", f"{start_crashes.title(all_crashes[0])}.")


def measurements(run: Run) -> Result:
    joins = {"failed_joins": len(run.state.failed_joins)} if run.state.failed_joins else {}
    start_counts = run.state.manager_starts | joins
    return {"manager_starts": start_counts} if start_counts else {}


def crashes(run: Run) -> list[StartCrashRow]:
    """Return the crashes at start-up, each with the host of its node."""
    hosts = {node["name"]: sampler["host"] for sampler in run.settings["samplers"] for node in sampler["processes"]}
    stored = run.state.start_crashes.items()
    return [load(StartCrashRow, {**crash, "host": hosts.get(node, node)}) for node, crash in stored]


def _was_refused(run: Run, crash: StartCrashRow) -> bool:
    """Return whether a manager gave up joining a new TLS cluster, with an error of Warren's own."""
    join_result = run.variables.get("manager_joined") or {}
    is_join = join_result.get("_crash") == crash and crash.code == 1 and not (crash.stack or run.state.restores)
    is_own_error = not any(map(start_blame.names_surroundings, join_result.get("log_tail", [])[-1:]))
    return is_join and run.settings["tls"] == "tls" and is_own_error


def _has_verdict(run: Run) -> bool:
    return bool(run.variables.get("bring_up_run") or run.variables.get("bring_up_restore"))


def _fail_if_exited(run: Run, host: StageHost) -> None:
    if crash := next(_exited_nodes(run, host, run.host), None):
        run.state.start_crashes[crash.node] = crash
        raise StageError(start_crashes.text(crash))


def _record(run: Run, host: StageHost, crash: StartCrashRow) -> None:
    is_new = all(crash_site(earlier.stack) != crash_site(crash.stack) for earlier in crashes(run))
    run.state.start_crashes[crash.node] = crash
    if run.state.restores:
        run.fail("bring-up", f"{start_crashes.title(crash)}.")
    elif is_new and not _has_verdict(run):
        host.say(start_crashes.title(crash))
        for line in start_crashes.evidence(crash):
            host.say(f"  {line}")


def _exited_nodes(
    run: Run, host: StageHost, name: str, only_nodes: Collection[object] | None = None
) -> Iterator[StartCrashRow]:
    """Yield a crash for each node that this playbook started on the machine of host ``name``, and that is gone."""
    for sampler in run.settings["samplers"]:
        for process in sampler["processes"]:
            hosts, variables = {sampler["host"], process["name"]}, _REGISTERED.get(process["kind"], ())
            results = (run.variables.of_host(host_name, variable) for host_name in hosts for variable in variables)
            if (
                name in hosts
                and (only_nodes is None or process["name"] in only_nodes)
                and any(result and result.get("started") for result in results)
            ):
                files = {key: process.get(key) for key in ("name", "pid_file", "log_file")}
                if crash := host.call("_process", {**files, "state": "queried"}).get("_crash"):
                    yield load(StartCrashRow, crash)
