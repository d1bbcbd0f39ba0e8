# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the facts about a cluster that did not come up, from which judge/blame.py decides whose fault that is."""

from __future__ import annotations

import re
import typing as t

from ....module_utils.api.errors import from_message
from ....module_utils.judge import blame
from ....module_utils.judge.blame import Fact
from ....module_utils.node import symptoms
from ....module_utils.node.inspection.host import parse_version
from ....module_utils.node.sampler import log_lines
from ....module_utils.records.audit import BedFailure, StepAudit
from ....module_utils.records.measurements import start
from ....module_utils.records.record import ABSENT
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from ...measure.processes import start_crashes
from ...settings.cluster.addresses import MANAGER_ADDRESS_SETTINGS
from ...settings.declarations import PREFIX, SETTINGS
from ...settings.public_variables import public_variables
from .. import abort
from ..state import FailedStart, Result

if t.TYPE_CHECKING:
    from ..run import Run
    from ..stage_host import StageHost

PHASES = ("bring-up", "preflight")
MAX_LOAD = 8.0  # per CPU; above it, a sound node may not get ready in time
LOG_LINES = 3
_TLS_SETTINGS = ("tls", "ca_file", "tls_name", "client_cert_file", "client_key_file")
_RESOURCE = re.compile(
    r"read-only file system|no space left|disk quota|too many open files|cannot allocate memory|out of memory"
    r"|certificate has expired or is not yet valid",
    re.IGNORECASE,
)
_SYSTEM = re.compile(
    r"address already in use|cannot assign requested address|permission denied|not permitted|exec format|GLIBC_"
    r'|unknown (flag|command)|invalid argument "',
    re.IGNORECASE,
)
# In the words of Raft, Go and v1.6.0.
_ADDRESS = re.compile(r"not advertisable|no such host|\blookup \S+( on \S+)?: |in address|failed to resolve")
_HANDLER_ERROR = "rpc error: code = Unknown"  # how a Go client quotes the error that a handler returned
_FOREIGN_EXITS = (126, 127, -1, -2, -4, -9, -15)  # it cannot be executed on this host, or something else ended it


def record(run: Run, result: Result, *, is_worker: bool = False) -> None:
    """Record the result of a task that failed on this host before the run had a plan."""
    if not run.state.restores:
        failed_items = (item for item in result.get("results", ()) if item.get("failed"))
        result = next(failed_items, result)
        is_process = "log_tail" in result
        is_node = is_worker or run.host in run.settings["manager_hosts"]
        node = (result.get("_crash") or {}).get("node") or (run.host if is_node else "hollow-workers")
        run.state.failed_starts[run.host if is_process or is_worker else f"calls of {run.host}"] = FailedStart(
            node=node if is_process else "",
            is_worker=is_worker and is_process,
            symptom=result.get("_symptom"),
            code=result.get("returncode"),
            log=result.get("log_tail", []),
            full_disk=bool(result.get("_full_disk")),
            embedded_containerd=bool(run.variables.get("containerd_embedded", {}).get("_can_embed")),
        )


def names_surroundings(line: str) -> bool:
    """Return whether an error quotes a failure of the host or the network."""
    return any(pattern.search(line) for pattern in (symptoms.NETWORK_ERROR, _RESOURCE, _SYSTEM, _ADDRESS))


def without_advice(run: Run, result: Result) -> Result:
    """Record a failed preflight check, and return it. If the build is to blame, its message advises no setting."""
    record(run, result)
    observed = result.get("_symptom")
    return result | {"msg": f"{observed['text']}."} if observed and _is_the_build(run, _failures(run)) else result


def read_manager_log(run: Run, host: StageHost, _name: str) -> None:
    """Store the end of the first manager's log. The task is delegated to its host."""
    name = run.settings["manager_hosts"][0]
    process = next(row for sampler in run.settings["samplers"] for row in sampler["processes"] if row["name"] == name)
    files = {key: process.get(key) for key in ("name", "pid_file", "log_file")}
    run.state.manager_log = host.call("_process", {**files, "state": "queried"}).get("_log_tail", [])


def measurement(run: Run) -> start.FailedStart:
    """Return ``measurements.start``, which is empty unless the build kept the run from beginning."""
    failures = _failures(run) if _has_failed(run) else []
    if not _is_the_build(run, failures):
        return start.FailedStart()
    failure = failures[0]
    observed = t.cast(symptoms.Symptom, failure["symptom"])
    is_worker = failure["is_worker"] and _is_warren(run, failure)
    is_create = observed["call"] == "CreateService"
    is_hollow = failure["node"] and not _is_warren(run, failure)
    logs = {failure["node"]: failure["log"]} if failure["node"] else {}
    # The last lines of a manager that goes on running are routine.
    logs.setdefault(run.settings["manager_hosts"][0], list(filter(log_lines.is_error, run.state.manager_log)))
    ends = {node: list(dict.fromkeys(filter(None, map(str.strip, log))))[-LOG_LINES:] for node, log in logs.items()}
    return start.FailedStart(
        cluster=ABSENT if is_worker or is_create else 1,
        workers=1 if is_worker else ABSENT,
        create=1 if is_create else ABSENT,
        text="The manager did not accept the hollow workers" if is_hollow else observed["text"],
        logs=[start.LogEnd(node=node, lines=lines) for node, lines in ends.items() if lines],
    )


def bed_record(run: Run) -> StepRecord:
    """Return the record that reports a busy host as the test bed's failure. It is empty if there was none."""
    for failure in _failures(run) if _has_failed(run) else ():
        if (observed := failure["symptom"]) and _cause(run, failure) == blame.BUSY_START:
            text = f"{observed['text']}, while its host had a load of {observed['load']:.0f} per CPU"
            remedy = "Run again when the host is less busy."
            return StepRecord(audit=StepAudit(test_bed=BedFailure(kind=blame.BUSY_START, failure=text, remedy=remedy)))
    return StepRecord()


def started_program(run: Run) -> Result:
    """Return the program that was installed for the first manager, or {} unless this run tried to start it."""
    installed = _started_the_build(run) and run.variables.of_host(run.settings["manager_hosts"][0], "binary_program")
    if not installed:
        return {}
    return {"path": installed["path"], "sha256": installed["sha256"], "version": parse_version(installed["version"])}


def _started_the_build(run: Run) -> bool:
    settings, state = run.settings, run.state
    founded = state.manager_starts.get("attempts") or state.failed_starts.keys() & set(settings["manager_hosts"][:1])
    return bool(settings["ours"] and founded and not settings["simulated"])


def _has_failed(run: Run) -> bool:
    return not (run.state.plan or run.broken.keys().isdisjoint(PHASES))


def _failures(run: Run) -> list[FailedStart]:
    """Return what kept the cluster from coming up."""
    failures = list(run.state.failed_starts.values())
    crash = next(iter(_crashes(run)), None)
    # A crash explains the calls that failed after it.
    if crash and not any(failure["node"] == crash.node for failure in failures):
        exited = symptoms.Symptom(kind=symptoms.EXITED, text=start_crashes.title(crash), call="", load=0.0)
        return [
            FailedStart(
                node=crash.node,
                is_worker=crash.node in run.settings["worker_hosts"],
                symptom=exited if crash.stack or crash.code else None,
                code=crash.code,
                log=list(crash.last_lines),
            )
        ]
    # If anything else failed, the run had been allowed to go on without the workers that are missing.
    deciding = [failure for failure in failures if not failure["is_worker"]] or failures
    # If one node fails, the tasks of the others only report that it did.
    return [failure for failure in deciding if failure["symptom"] or failure["node"]]


def _crashes(run: Run) -> list[start.StartCrashRow]:
    return load(list[start.StartCrashRow], list(run.state.start_crashes.values()))


def _is_the_build(run: Run, failures: list[FailedStart]) -> bool:
    return {_cause(run, failure) for failure in failures} == {blame.BUILD}


def _cause(run: Run, failure: FailedStart) -> str:
    return blame.decide(blame.FAILED_START, _facts_of_run(run) | _facts_of_failure(run, failure)).cause


def _is_warren(run: Run, failure: FailedStart) -> bool:
    """Return whether a process of the build failed, rather than one of our calls or a hollow worker."""
    nodes = {*run.settings["manager_hosts"], *run.settings["worker_hosts"]}
    return failure["node"] in nodes.difference(run.settings["hollow_hosts"])


def _facts_of_run(run: Run) -> Fact:
    settings, state = run.settings, run.state
    if not _started_the_build(run):
        return Fact.NOT_OUR_START
    variables, templar, loader = run.variables.context
    public, crashes = public_variables(templar, loader, variables), _crashes(run)
    chosen = {name for name in SETTINGS if public.is_from_user(name) and public.given(name) != SETTINGS[name].default}
    has_addresses = any(
        name in chosen or run.variables.of_host(host, PREFIX + name)
        for host in settings["manager_hosts"]
        for name in MANAGER_ADDRESS_SETTINGS
    )
    return blame.holding(
        {
            Fact.KNOWN_CRASH: state.failed_joins or any(crash.known for crash in crashes),
            Fact.DISK_FULL: any(crash.full_disk for crash in crashes) or (settings["_embedded"] and abort.record(run)),
            Fact.WORKERS_PLANNED: settings["hollow_workers"] or settings["worker_hosts"] or settings["_hybrid"],
            Fact.DIALECT_SET: "dialect" in chosen,
            Fact.CONNECTION_SET: has_addresses or chosen.intersection(_TLS_SETTINGS),
            Fact.OWN_ADDRESSES: has_addresses or not settings["_embedded"],
        }
    )


def _facts_of_failure(run: Run, failure: FailedStart) -> Fact:
    observed, node, log = failure["symptom"], failure["node"], failure["log"]
    if observed is None:
        return Fact.UNOBSERVED
    kind, is_warren, trial = observed["kind"], _is_warren(run, failure), run.state.container_trials.get(node)
    # A sound node also warns of ports that it can do without, so only its errors and its last line count.
    errors = [line for line in log if line.startswith(("Error", "fatal error"))]
    last_words = "\n".join([*errors, *log[-1:]])
    words, has_no_reply = f"{observed['text']}\n{last_words}", kind in (symptoms.TIMED_OUT, symptoms.NO_CONNECTION)
    quotes_reply = _HANDLER_ERROR in last_words or any(map(from_message, log[-LOG_LINES:]))
    # An embedded containerd is part of the build.
    needs_containerd = (failure["is_worker"] or run.settings["_hybrid"]) and not failure.get("embedded_containerd")
    return blame.holding(
        {
            Fact.DISK_FULL: failure.get("full_disk"),
            Fact.HOLLOW_WORKER: node and not is_warren,
            Fact.ACROSS_HOSTS: not run.settings["_embedded"] and node not in run.settings["manager_hosts"][:1],
            Fact.KILLED: failure["code"] in _FOREIGN_EXITS,
            Fact.NODE_EXITED: is_warren and kind == symptoms.EXITED,
            Fact.TIMED_OUT: kind == symptoms.TIMED_OUT or any(map(symptoms.NETWORK_ERROR.search, log[-1:])),
            # An address may also be a name that no certificate has.
            Fact.NO_CONNECTION: has_no_reply or symptoms.NETWORK_ERROR.search(last_words) or "x509" in last_words,
            Fact.NO_WORKERS: kind == symptoms.NO_WORKERS,
            Fact.QUOTES_REPLY: kind == symptoms.WRONG_REPLY or quotes_reply,
            Fact.CONNECTED: observed["call"] == "CreateService",
            Fact.LACK_OF_RESOURCE: _RESOURCE.search(words),
            Fact.SYSTEM_ERROR: _SYSTEM.search(words),
            Fact.ADDRESS_ERROR: _ADDRESS.search(words),
            Fact.CONTAINERD_ERROR: needs_containerd and any("containerd" in line for line in errors),
            Fact.OVERLOADED: observed["load"] > MAX_LOAD,
            Fact.TRIAL_PASSED: trial and trial["error"] is None,
        }
    )
