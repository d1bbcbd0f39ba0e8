# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start or stop a long-running program, which outlives the playbook.

SupervisedProgram describes the options that it has too.
"""

from __future__ import annotations

import base64
import os
import typing as t

from ...records.measurements.endings import WatchedStop
from ...records.measurements.start import StartCrashRow
from .. import symptoms
from ..processes import (
    embedded,
    embedded_runtime,
    identity,
    start_crash,
    start_trials,
    supervision,
    watched_stop,
)
from ..state import state_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "name": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["started", "stopped", "queried"], "default": "started"},
    "argv": {"type": "list", "elements": "str"},
    "compared_argv": {"type": "list", "elements": "str"},
    "secrets": {"type": "list", "elements": "str", "default": [], "no_log": True},
    "environment": {"type": "dict", "default": {}},
    "chdir": {"type": "path"},
    "directories": {"type": "list", "elements": "path", "default": []},
    "pid_file": {"type": "path", "required": True},
    "log_file": {"type": "path"},
    "identity": {"type": "str", "default": ""},
    "labels": {"type": "dict", "default": {}},
    "only_labels": {"type": "dict", "default": {}},
    "on_change": {"type": "str", "choices": ["fail", "restart", "keep"], "default": "fail"},
    "kept_labels": {"type": "list", "elements": "str", "default": []},
    "files": {"type": "dict", "default": {}, "no_log": True},
    "wipe": {"type": "list", "elements": "path", "default": []},
    "unused": {"type": "list", "elements": "path", "default": []},
    "wipe_labels": {"type": "dict", "default": {}},
    "free_ports": {"type": "list", "elements": "str", "default": []},
    "writes": {"type": "list", "elements": "path", "default": []},
    "port_remedies": {"type": "dict", "default": {}},
    "unit": {"type": "str", "default": ""},
    "ready_pattern": {"type": "str"},
    "ready_ports": {"type": "list", "elements": "str", "default": []},
    "ready_timeout": {"type": "float", "default": 30},
    "stop_timeout": {"type": "float", "default": 10},
    "_before": {"type": "list", "elements": "str", "default": []},
    "_confirmed_later": {"type": "bool", "default": False},
    "_embedded_containerd": {"type": "str", "default": ""},
    "_failure": {"type": "str"},
    "_isolation": {"type": "str", "choices": ["none", "sandbox", "manager", "worker"], "default": "none"},
    "_peers": {"type": "list", "elements": "str", "default": []},
    "_new_disk": {"type": "bool", "default": False},
    "_panic_retries": {"type": "int", "default": 0},
    "_provoke_panic": {"type": "bool", "default": False},
    "_watch_for": {"type": "str"},
    "_look_for": {"type": "list", "elements": "path", "default": []},
}
REQUIRED_IF = [("state", "started", ["argv", "log_file"])]


class _Params(t.TypedDict):
    """The module's options, after Ansible has validated them."""

    name: str
    state: str
    argv: list[str] | None
    compared_argv: list[str] | None
    secrets: list[str]  # arguments to hide in all output, such as join tokens
    environment: dict[str, object]
    chdir: str | None
    directories: list[str]
    pid_file: str
    log_file: str | None
    identity: str
    labels: dict[str, object]
    only_labels: dict[str, object]  # a stop needs the program to have all of these
    on_change: str  # what to do if the program runs with other arguments
    kept_labels: list[str]  # through such a restart
    files: dict[str, str]  # from path to base64 content
    wipe: list[str]
    unused: list[str]
    wipe_labels: dict[str, object]  # if the program has these, `unused` is wiped too
    free_ports: list[str]
    writes: list[str]
    port_remedies: dict[str, str]
    unit: str
    ready_pattern: str | None
    ready_ports: list[str]
    ready_timeout: float
    stop_timeout: float
    _before: list[str]
    _confirmed_later: bool
    _embedded_containerd: str  # its version in the build; the node uses it if its host allows that
    _failure: str | None  # after a stop, fail with this text and the end of the log
    _isolation: str
    _peers: list[str]
    _new_disk: bool
    _panic_retries: int  # how often to start again after Warren's known panic at start-up
    _provoke_panic: bool  # first try to provoke that panic, in starts whose data is thrown away
    _watch_for: str | None  # the id of a run that judges how this node ends
    _look_for: list[str]  # paths of which a stop returns those that exist


class _Result(t.TypedDict, total=False):
    changed: bool
    started: bool
    stopped: bool
    killed: bool  # whether it took SIGKILL
    _found: list[str]
    running: bool
    pid: int
    labels: dict[str, str]
    ready_seconds: float
    _crash: StartCrashRow
    _log_tail: list[str]
    _can_embed: bool  # whether a node could run containers on its embedded containerd here
    _missing: list[str]  # the programs that the host lacks for that
    _unclean: dict[str, WatchedStop]  # by run id, since a registered result outlives its run


def program_from_params(params: _Params) -> supervision.SupervisedProgram:
    """Return the program to supervise, as the module's options describe it."""
    return supervision.SupervisedProgram(
        name=params["name"],
        argv=params["argv"] or [],
        pid_file=params["pid_file"],
        log_file=params["log_file"] or "",
        chdir=params["chdir"],
        environment={str(key): str(value) for key, value in params["environment"].items()},
        identity=params["identity"],
        labels={str(key): str(value) for key, value in params["labels"].items()},
        directories=params["directories"],
        files={path: base64.b64decode(content) for path, content in params["files"].items()},
        wipe=[*params["wipe"], *_temporary_paths(params)],
        unused=params["unused"],
        free_ports=params["free_ports"],
        writes=params["writes"],
        port_remedies=params["port_remedies"],
        unit=params["unit"],
        stop_timeout=params["stop_timeout"],
        ready_pattern=params["ready_pattern"],
        ready_ports=params["ready_ports"],
        ready_timeout=params["ready_timeout"],
        compared_argv=params["compared_argv"],
        before=params["_before"],
        isolation=params["_isolation"],
        peers=params["_peers"],
        new_disk=params["_new_disk"],
        confirmed_later=params["_confirmed_later"],
    )


def start(params: _Params, check_mode: bool, start_counts: start_crash.StartAttempts) -> _Result:
    """Start the program, unless it is already running (state=started)."""
    program = program_from_params(params)
    record = identity.running_record(program.pid_file)
    result: _Result = {"changed": False, "started": False, "stopped": False, "killed": False, "running": True}
    if record is None:
        record = identity.recover_record(program.pid_file)
        if record is not None and params["on_change"] != "restart":
            raise supervision.SupervisionError(
                f"{program.name} is already running (process {record.pid}), but its pid file {program.pid_file} is "
                "gone: stop it first with playbook cluster-down, which loses the cluster's services."
            )
    if record is not None:
        if record.argv_sha256 == program.fingerprint() or params["on_change"] == "keep":
            return {**result, "pid": record.pid, "labels": record.labels}
        if params["on_change"] == "fail":
            raise supervision.SupervisionError(
                f"{program.name} is already running with different settings: use the same settings, or stop it "
                "with playbook cluster-down, which loses the cluster's services."
            )
    if check_mode:
        return {**result, "changed": True, "running": record is not None}
    if record is not None:
        program.labels |= {name: record.labels[name] for name in params["kept_labels"] if name in record.labels}
        result["stopped"], result["killed"] = supervision.stop(program.pid_file, params["stop_timeout"])
    if params["_embedded_containerd"] and embedded.EXTERNAL_FLAG in program.argv:
        _use_embedded_containerd(program, params["_embedded_containerd"])
    retries = params["_panic_retries"]
    if params["_provoke_panic"]:
        start_trials.run(program, retries, start_counts)
    record, seconds = supervision.start_retrying(program, retries, start_counts)
    if program.labels.get("role") == "manager":  # a fault may restart it
        supervision.save_command(program)
    if not (program.confirmed_later and seconds > program.ready_timeout):  # otherwise the ready time is unknown
        result["ready_seconds"] = round(seconds, 3)
    return {**result, "changed": True, "started": True, "pid": record.pid, "labels": record.labels}


def _use_embedded_containerd(program: supervision.SupervisedProgram, version: str) -> None:
    """Change a node's command so that it starts its own containerd, or record in its labels why it cannot."""
    runs_containers = "--manager-only" not in program.argv and "join" not in program.argv
    if obstacle := embedded_runtime.obstacle(
        version, os.path.dirname(program.pid_file), runs_containers=runs_containers
    ):
        program.labels[embedded.OBSTACLE_LABEL] = obstacle
        return
    program.labels[embedded.LABEL] = "yes"
    program.compared_argv = program.compared_argv or program.argv
    program.argv = [word for word in program.argv if word != embedded.EXTERNAL_FLAG]


def stop(params: _Params, check_mode: bool) -> _Result:
    """Stop the program and remove its files (state=stopped)."""
    pid_file, wipe = params["pid_file"], [*params["wipe"], *_temporary_paths(params)]
    supervision.check_safe_to_delete(pid_file, wipe)
    record = identity.running_record(pid_file)
    if params["only_labels"] and not _has_labels(pid_file, params["only_labels"]):
        return {**query(params), "changed": False}
    record = record or identity.recover_record(pid_file, params["ready_ports"])
    leftovers = supervision.existing_paths([pid_file, *wipe])
    result: _Result = {
        "changed": record is not None or bool(leftovers),
        "started": False,
        "stopped": False,
        "killed": False,
        "_found": supervision.existing_paths(params["_look_for"]),
    }
    if check_mode:
        return {**result, "running": record is not None}
    failure = supervision.SupervisionError(params["_failure"] or "", supervision.log_tail(params["log_file"] or ""))
    failure.crash = _find_crash(params) if params["_failure"] else None
    failure.timeout = str(failure)
    if params["_watch_for"] and (unclean := watched_stop.stop(pid_file, params["log_file"] or "")):
        result["_unclean"] = {params["_watch_for"]: unclean}
    _stopped, result["killed"] = supervision.stop(pid_file, params["stop_timeout"], wipe, params["ready_ports"])
    if params["_failure"]:
        raise failure
    return {**result, "stopped": record is not None, "running": False}


def _find_crash(params: _Params) -> StartCrashRow | None:
    log_file = params["log_file"]
    return supervision.find_crash(params["name"], params["pid_file"], log_file) if log_file else None


def _temporary_paths(params: _Params) -> list[str]:
    """Return the directories to delete when the program stops, which the module option ``unused`` lists.

    Return [] unless ``wipe_labels`` is set and the program was started with all of those labels.
    """
    return params["unused"] if params["wipe_labels"] and _has_labels(params["pid_file"], params["wipe_labels"]) else []


def _has_labels(pid_file: str, labels: dict[str, object]) -> bool:
    record = identity.read_record(pid_file)
    return record is not None and all(record.labels.get(key) == str(value) for key, value in labels.items())


def query(params: _Params) -> _Result:
    """Report whether the program is running, and if so its pid and labels (state=queried)."""
    record = identity.running_record(params["pid_file"])
    details: _Result = {"pid": record.pid, "labels": record.labels} if record else {}
    if crash := _find_crash(params):
        details["_crash"] = crash
    if version := params["_embedded_containerd"]:
        obstacle = embedded_runtime.obstacle(version, os.path.dirname(params["pid_file"]), runs_containers=True)
        details |= {"_can_embed": not obstacle, "_missing": embedded.missing_programs()}
    if params["log_file"]:
        details["_log_tail"] = supervision.log_tail(params["log_file"])
    return {"changed": False, "started": False, "stopped": False, "killed": False, "running": bool(record), **details}


def _symptom(error: supervision.SupervisionError) -> symptoms.Symptom | None:
    if error.crash:
        return symptoms.symptom(symptoms.EXITED, str(error))
    return symptoms.symptom(symptoms.TIMED_OUT, error.timeout) if error.timeout else None


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    start_counts: start_crash.StartAttempts = {"attempts": 0, "known_panics": 0}
    counts_result = {"_starts": start_counts} if params["state"] == "started" else {}
    try:
        if params["state"] == "started":
            return {**start(params, check_mode, start_counts), **counts_result}
        return stop(params, check_mode) if params["state"] == "stopped" else query(params)
    except supervision.SupervisionError as error:
        return {
            "failed": True,
            "msg": error.with_last_words(),
            **({"_needs_root": True} if isinstance(error, supervision.NeedsRootError) else {}),
            **({"_full_disk": True} if error.full_disk else {}),
            "log_tail": error.log_tail,
            "returncode": error.returncode,
            "_crash": error.crash,
            "_symptom": _symptom(error),
            **counts_result,
        }
    except state_folder.StateFolderError as error:
        return {"failed": True, "msg": f"{params['name']}: {error}"}
    except OSError as error:
        return {"failed": True, "msg": f"{params['name']}: {error.filename or 'system'}: {error.strerror}."}
