#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start or stop a long-running program, which outlives the playbook."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _process
short_description: (internal) Start or stop a long-running program on a node
author: warren.load contributors (@warren-load)
description: Internal.
options:
  name:
    description: The name of the program in messages.
    type: str
    required: true
  state:
    description: What to do with the program.
    type: str
    choices: [started, stopped, queried]
    default: started
  argv:
    description: Program and arguments.
    type: list
    elements: str
  compared_argv:
    description: The arguments to compare with those of a running program, in place of O(argv).
    type: list
    elements: str
  secrets:
    description: Arguments in O(argv) that must be hidden in all output, such as join tokens.
    type: list
    elements: str
    default: []
  environment:
    description: Environment variables to set for the program, in addition to those that it inherits from the module.
    type: dict
    default: {}
  chdir:
    description: The working directory of the program.
    type: path
  directories:
    description: Directories to create with mode 0700 before a start.
    type: list
    elements: path
    default: []
  pid_file:
    description: The JSON file that identifies the process, and holds O(labels).
    type: path
    required: true
  log_file:
    description: The file for stdout and stderr.
    type: path
  identity:
    description: Text that is compared like O(argv), such as a checksum.
    type: str
    default: ""
  labels:
    description: Labels to store in the pid file.
    type: dict
    default: {}
  only_labels:
    description: With V(stopped), do nothing unless the program was started with all of these labels.
    type: dict
    default: {}
  on_change:
    description: What to do if the program is running with other arguments.
    type: str
    choices: [fail, restart, keep]
    default: fail
  kept_labels:
    description: Labels that are kept when O(on_change=restart) restarts the program.
    type: list
    elements: str
    default: []
  files:
    description: Files to write before a start, from path to base64 content.
    type: dict
    default: {}
  wipe:
    description: Files and directories to remove before a start and after a stop.
    type: list
    elements: path
    default: []
  unused:
    description: Directories that must not exist at a start. They are removed after a failed one.
    type: list
    elements: path
    default: []
  wipe_labels:
    description: If the program was started with these labels, O(unused) is wiped too.
    type: dict
    default: {}
  free_ports:
    description: Further addresses that must be free, as C(host:port) or C(udp:host:port).
    type: list
    elements: str
    default: []
  writes:
    description: Further files and sockets that the program must be able to write to.
    type: list
    elements: path
    default: []
  port_remedies:
    description: Advice for each address, in case it is in use.
    type: dict
    default: {}
  unit:
    description: The systemd unit, if the task runs as root on a host with systemd.
    type: str
    default: ""
  ready_pattern:
    description: A regular expression that the log matches when the program is ready.
    type: str
  ready_ports:
    description: Addresses as C(host:port) that accept connections when the program is ready.
    type: list
    elements: str
    default: []
  ready_timeout:
    description: Seconds to become ready. A busy program gets up to ten times as long.
    type: float
    default: 30
  stop_timeout:
    description: Seconds between SIGTERM and SIGKILL.
    type: float
    default: 10
  _before:
    description: A command to run just before a start.
    type: list
    elements: str
    default: []
  _confirmed_later:
    description: Whether any sign of life will do, because a later task checks readiness.
    type: bool
    default: false
  _embedded_containerd:
    description: The version of containerd in the node's build, which the node is to use if its host allows that.
    type: str
    default: ""
  _failure:
    description: With V(stopped), fail afterwards with this text and the end of O(log_file).
    type: str
  _isolation:
    description: How to keep a node off the fixed paths of another Warren on the host.
    type: str
    choices: [none, sandbox, manager, worker]
    default: none
  _peers:
    description: Addresses as C(host:port) that Warren must reach without a proxy.
    type: list
    elements: str
    default: []
  _new_disk:
    description: Mount an empty loop device on the folder C(data) beside O(pid_file).
    type: bool
    default: false
  _panic_retries:
    description: How often to start again after Warren's known panic at start-up.
    type: int
    default: 0
  _provoke_panic:
    description: First try to provoke that panic, in starts whose data is thrown away.
    type: bool
    default: false
  _watch_for:
    description: With V(stopped), the id of a run that judges how this Warren node ends. It needs O(log_file).
    type: str
  _look_for:
    description: With V(stopped), paths of which those that exist are returned as C(_found).
    type: list
    elements: path
    default: []
"""

EXAMPLES = "\n# Internal.\n"

import base64
import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node import symptoms
from ..module_utils.node.processes import (
    embedded,
    embedded_runtime,
    identity,
    start_crash,
    start_trials,
    supervision,
    watched_stop,
)
from ..module_utils.node.state import state_folder
from ..module_utils.records.measurements.endings import WatchedStop
from ..module_utils.records.measurements.start import StartCrashRow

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


class _Params(t.TypedDict):
    """The module's options, after Ansible has validated them."""

    name: str
    state: str
    argv: list[str] | None
    compared_argv: list[str] | None
    secrets: list[str]
    environment: dict[str, object]
    chdir: str | None
    directories: list[str]
    pid_file: str
    log_file: str | None
    identity: str
    labels: dict[str, object]
    only_labels: dict[str, object]
    on_change: str
    kept_labels: list[str]
    files: dict[str, str]
    wipe: list[str]
    unused: list[str]
    wipe_labels: dict[str, object]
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
    _embedded_containerd: str
    _failure: str | None
    _isolation: str
    _peers: list[str]
    _new_disk: bool
    _panic_retries: int
    _provoke_panic: bool
    _watch_for: str | None
    _look_for: list[str]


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


def main() -> None:
    module = AnsibleModule(
        argument_spec=ARGUMENTS,
        required_if=[("state", "started", ["argv", "log_file"])],
        supports_check_mode=True,
    )
    start_counts: start_crash.StartAttempts = {"attempts": 0, "known_panics": 0}
    counts_result = {"_starts": start_counts} if module.params["state"] == "started" else {}
    try:
        if module.params["state"] == "started":
            result = start(module.params, module.check_mode, start_counts)
        elif module.params["state"] == "stopped":
            result = stop(module.params, module.check_mode)
        else:
            result = query(module.params)
    except supervision.SupervisionError as error:
        module.fail_json(
            msg=error.with_last_words(),
            **({"_needs_root": True} if isinstance(error, supervision.NeedsRootError) else {}),
            **({"_full_disk": True} if error.full_disk else {}),
            log_tail=error.log_tail,
            returncode=error.returncode,
            _crash=error.crash,
            _symptom=_symptom(error),
            **counts_result,
        )
    except state_folder.StateFolderError as error:
        module.fail_json(msg=f"{module.params['name']}: {error}")
    except OSError as error:
        module.fail_json(msg=f"{module.params['name']}: {error.filename or 'system'}: {error.strerror}.")
    module.exit_json(**result, **counts_result)


if __name__ == "__main__":
    main()
