# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write a JUnit report while a load test runs."""

from __future__ import annotations

DOCUMENTATION = r"""
name: junit
type: aggregate
short_description: Write a JUnit report of a load test
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Writes one test case for every objective and every phase of a load test. Any other task that failed, and every
    unreachable host, also gets a test case, which is skipped if the run passes nevertheless.
  - A missed objective is reported as a JUnit failure. Anything that could not be measured or done is reported as an
    error. An objective that was not judged or is inconclusive is reported as skipped. Case names are the same in every
    run. Their times add up to the playbook's duration.
  - The file is rewritten after every change, so even an interrupted run has a report. Until the playbook ends, the
    report contains a placeholder error, so that an unfinished run cannot look like a pass. If C(--limit), C(--tags) or
    C(--start-at-task) skips the load, the load test ends without a verdict, and the placeholder error stays in the
    report.
  - From the first task of a load test onwards, the callback writes C(junit.xml) in the top-level results folder,
    C(warren_load_results_dir), so there is always a report. The callback also writes C(junit.xml) in the run's own
    folder, as soon as the run is planned, or M(warren.load.report) has returned that folder's path.
  - Secrets are masked. Masking covers every host variable whose name suggests a secret, such as C(ansible_password),
    and anything that looks like a password, a token or a private key.
  - In check mode nothing is written.
requirements:
  - enabling it, C(callbacks_enabled = warren.load.junit) in C(ansible.cfg)
  - the Python package junit-xml on the controller
options:
  path:
    description:
      - The path to write the report to, instead of the top-level results folder. If this option is set, the report is
        written for every playbook, not only for load tests.
      - A relative path in C(ansible.cfg) is relative to that file.
    type: path
    env:
      - name: WARREN_LOAD_JUNIT_PATH
    ini:
      - section: callback_warren_load_junit
        key: path
  case_properties:
    description:
      - Whether the test case of each objective includes the objective's value, limit and level as JUnit properties.
      - Without these properties, the report conforms to the strict schema (C(junit-10.xsd)) of the Jenkins xunit
        plugin.
    type: bool
    default: false
    env:
      - name: WARREN_LOAD_JUNIT_CASE_PROPERTIES
    ini:
      - section: callback_warren_load_junit
        key: case_properties
"""

import datetime
import functools
import os
import platform
import sys
import time
import typing as t
from pathlib import Path

from ansible import constants, context
from ansible.plugins.callback import CallbackBase

from ..module_utils.files import write_whole
from ..module_utils.records import shapes
from ..module_utils.records.measurements.start import StartCrashRow
from ..module_utils.text import untrusted
from ..plugin_utils.actions.delegation import action_of, host_of
from ..plugin_utils.ansible_glue import ansible_compat, shell
from ..plugin_utils.ansible_glue.ansible_compat import (
    AggregateStats,
    Block,
    CallbackTaskResult,
    Host,
    Play,
    Playbook,
    Task,
)
from ..plugin_utils.ansible_glue.variables import generator_of
from ..plugin_utils.measure.processes import start_crashes
from ..plugin_utils.paths import results_home
from ..plugin_utils.phases import PHASE_OF_MODULE
from ..plugin_utils.report.junit import (
    HOSTS,
    MISSING,
    OBJECTIVES,
    PHASES,
    PLAYBOOK,
    RED,
    TASKS,
    adding_up,
    build,
    document_cases,
    objective_case,
    suite_name,
    suite_properties,
    tolerated,
)
from ..plugin_utils.report.model import CaseState, JUnitCase
from ..plugin_utils.results import sudo_owner
from ..plugin_utils.results.loader import load
from ..plugin_utils.results.redaction import SecretCollector, masked_verdict
from ..plugin_utils.results.results_error import ResultsError
from ..plugin_utils.results.run_folders import run_folder
from ..plugin_utils.run.state import PhaseLog, RunState
from ..plugin_utils.settings.evaluation import Values, is_template

PHASE_OF = {
    **PHASE_OF_MODULE,
    "cluster_info": "preflight",
    "preflight": "preflight",
    "_resume": "preflight",
    "_run_lock": "lock",
    "fault_target": "faults",
    "sampler": "resources",
    "cleanup": "cleanup",
    "judge": "judge",
    "report": "report",
}
"""Maps the short name of each of this collection's modules to the phase that it belongs to."""

PHASES_OF_EVERY_RUN = ("preflight", "plan", "cleanup", "resources", "judge", "report")
RESULTS_DIR = "warren_load_results_dir"
_VERDICT_ACTIONS = ("ansible.builtin.fail", "ansible.builtin.assert", "fail", "assert", "_fail")
_MASKED = "$REDACTED$"  # the placeholder that Ansible puts in task results in place of vaulted values
_MAX_TEXT_LENGTH = 10_000  # maximum characters of a test case's message or details


def _safely(hook: t.Callable[..., None]) -> t.Callable[..., None]:
    """Make a hook catch its own exceptions. Otherwise Ansible would only warn, and the report would be lost."""

    @functools.wraps(hook)
    def guarded(self: CallbackModule, *args: object, **kwargs: object) -> None:
        try:
            hook(self, *args, **kwargs)
        except Exception as error:
            self.disabled = True
            self._display.warning(f"warren.load.junit stopped writing: {type(error).__name__}: {error}")

    return guarded


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "warren.load.junit"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self, *args: object, **kwargs: object) -> None:
        super().__init__(*args, **kwargs)
        self._cases: dict[tuple[str, str], JUnitCase] = {}
        self._task_start_times: dict[tuple[str, str], float] = {}
        self._properties: dict[str, str] = {}
        self._suite_name = "warren.load"
        self._green: bool | None = None
        self._folder = ""
        self._path = ""
        self._case_properties = False
        self._timestamp = ""
        self._began = time.monotonic()
        self._playbook_case: JUnitCase | None = None
        self._play: Play | None = None
        self._is_load_test = False
        self._secrets = SecretCollector()
        self._recorded_logs: dict[str, PhaseLog] = {}

    def v2_playbook_on_play_start(self, play: Play) -> None:
        self._play = play

    @_safely
    def v2_playbook_on_no_hosts_matched(self) -> None:
        self._set_default_path()

    @_safely
    def v2_playbook_on_start(self, playbook: Playbook) -> None:
        if MISSING:
            self.disabled = True
            self._display.warning(MISSING)
            return
        if context.CLIARGS.get("check"):
            self.disabled = True
            return
        self._path = str(self.get_option("path") or "")
        self._case_properties = bool(self.get_option("case_properties"))
        self._timestamp = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S")
        name = os.path.splitext(os.path.basename(ansible_compat.playbook_path(playbook)))[0].replace("_", "-")
        self._playbook_case = JUnitCase(
            classname=PLAYBOOK,
            name=f"{name or 'playbook'} runs to its end",
            state="error",
            kind="interrupted",
            message="The run was interrupted, or is still running.",
        )
        plays = playbook.get_plays()
        self._is_load_test = any(_has_plan(play.tasks) for play in plays)
        self._add_case(self._playbook_case)

    @_safely
    def v2_runner_on_start(self, host: Host, task: Task) -> None:
        self._task_start_times[ansible_compat.task_id(task), host.get_name()] = time.monotonic()
        self._set_default_path(can_wait=True)

    def _set_default_path(self, *, can_wait: bool = False) -> None:
        """Set the default report path from warren_load_results_dir, once.

        With ``can_wait``, a template is left for later if the run has not evaluated it yet.
        """
        if self._path or not self._is_load_test or self._play is None:
            return
        generator = generator_of(ansible_compat.play_variables(self._play))
        variables = {RESULTS_DIR: "", **ansible_compat.variables_of_host(self._play, generator)}
        templar, values = ansible_compat.play_templar(self._play, variables), Values.of(variables)
        if can_wait and is_template(templar, variables[RESULTS_DIR]) and not values.key_for(RESULTS_DIR, variables):
            return
        folder = values.get(RESULTS_DIR, variables, templar.template) or results_home()
        self._path = os.path.join(str(folder), "junit.xml")
        self._write()

    def _masked_result(self, result: CallbackTaskResult) -> dict[str, t.Any]:
        """Return the task result with secrets masked. Call it before shortening text, which could split a secret."""
        return self._masked(result, result.result)

    def _masked(self, result: CallbackTaskResult, data: t.Mapping[str, object]) -> dict[str, t.Any]:
        self._secrets.learn(self._play, result)
        return dict(untrusted.clean(data, lambda text: self._secrets.out_of(untrusted.sanitise_text(text))))

    @_safely
    def v2_runner_on_ok(self, result: CallbackTaskResult) -> None:
        data = result.result
        if constants.DEFAULT_STDOUT_CALLBACK.rpartition(".")[2] == "default" and (line := masked_verdict(result)):
            sys.stdout.write(f"{line}\n")
        action, phase = _action_and_phase(result)
        if action == "_series" and "cases" in data:
            self._green, self._properties["verdict"] = data["green"], str(data["verdict"])
            for case in data["cases"]:
                self._add_case(JUnitCase(**case), write=False)
            self._write()
        if action == "_run":
            self._record_stage(result)
        if phase is None:
            return
        if action == "judge" and "judgements" not in data:
            if not data.get("msg"):
                return  # the judge module only validated the objectives, so there is nothing to record
            # If the judge module itself failed, record an error, even though the run continues and writes its results.
            self._record_phase(result, phase, "error", _message(self._masked_result(result)))
            return
        self._record_phase(result, phase, "passed")
        if action == "judge":
            self._record_judgement(data)
        if action == "report":
            self._record_run(action, {**data, **_run_from_arguments(result)})
        self._write()

    @_safely
    def v2_runner_on_failed(self, result: CallbackTaskResult, ignore_errors: bool = False) -> None:
        data = self._masked_result(result)
        message = _message(data)
        action, phase = _action_and_phase(result)
        if action == "_run" and self._record_stage(result, message):
            return
        if phase is not None:
            self._record_phase(result, phase, "error", message)
            if action == "report":
                # The task's arguments may contain unrendered templates, so use them only if the results folder exists.
                run = _run_from_arguments(result)
                self._record_run(action, {**data, **run} if os.path.isdir(run.get("results_path", "")) else data)
                self._write()
            return
        if ignore_errors or data.get("reraised"):
            return
        red_messages = [
            case.message for case in self._cases.values() if case.state in RED and case is not self._playbook_case
        ]
        if action in _VERDICT_ACTIONS and red_messages and (self._green is False or message in red_messages):
            return  # the failure is already reported in the test case of an objective or a phase
        task = str(result.task.get_name())
        name = f"[{host_of(result)}] {task}"
        self._add_case(JUnitCase(TASKS, name, "error", self._seconds(result), "task-failed", message, _details(data)))

    @_safely
    def v2_runner_on_unreachable(self, result: CallbackTaskResult) -> None:
        message = _message(self._masked_result(result))
        phase = _action_and_phase(result)[1]
        ignored = bool(getattr(result.task, "ignore_unreachable", False))
        if phase is not None:
            self._record_phase(result, phase, "skipped" if ignored else "error", message)
        if ignored:
            return
        name = f"[{host_of(result)}] is reachable"
        self._add_case(JUnitCase(HOSTS, name, "error", self._seconds(result), "unreachable", message))

    @_safely
    def v2_runner_on_skipped(self, result: CallbackTaskResult) -> None:
        phase = _action_and_phase(result)[1]
        if phase is not None and (PHASES, phase) not in self._cases:
            self._record_phase(result, phase, "skipped", "the phase was skipped")

    @_safely
    def v2_playbook_on_stats(self, stats: AggregateStats) -> None:
        if self._playbook_case is None:
            return
        self._set_default_path()
        summaries = {host: stats.summarize(host) for host in stats.processed}
        failed_hosts = [
            host for host, counts in summaries.items() if counts.get("failures") or counts.get("unreachable")
        ]
        has_red_case = any(case.state in RED and case is not self._playbook_case for case in self._cases.values())
        if failed_hosts and not has_red_case:
            self._playbook_case.kind = "failed"
            self._playbook_case.message = f"Failed on {', '.join(sorted(failed_hosts))}."
        elif self._is_load_test and self._green is None and not has_red_case:
            self._playbook_case.kind, self._playbook_case.message = "no-verdict", _no_verdict_message()
        else:
            self._playbook_case.state, self._playbook_case.kind, self._playbook_case.message = "passed", "", ""
        # A playbook may rescue a load test that failed or was refused. Its report stays red.
        if not failed_hosts and (not self._is_load_test if self._green is None else self._green):
            self._cases = dict(zip(self._cases, tolerated(self._cases.values()), strict=True))
        self._write()

    def _record_stage(self, result: CallbackTaskResult, failure: str = "") -> bool:
        """Add a test case for each phase that a task of the `load` role has logged.

        ``failure`` is the task's error message, if any. Return True if one of the test cases now reports that error.
        """
        state, stage = RunState(), result.task.args.get("stage")
        # Steps can run at the same time, so a newly logged phase may belong to another task.
        failed_phase = result.result.get("phase") if failure else None
        for phase, log in state.phases.items():
            if self._recorded_logs.get(phase) == log:
                continue
            self._recorded_logs[phase] = log
            if log["error"] is None:
                self._record_phase(result, phase, "passed", seconds=log["seconds"])
            else:
                message = failure if phase == failed_phase else _message(self._masked(result, {"msg": log["error"]}))
                self._record_phase(result, phase, "error", message, log["seconds"])
        if stage in ("prepare", "conclude", "finish"):
            if stage == "conclude" and (judgement := state.judgement):
                self._record_judgement({**judgement, "judgements": judgement["objectives"]})
            self._record_run("report" if state.report else "plan", {**state.report, **(state.identity or {})})
            for phase in PHASES_OF_EVERY_RUN:
                if stage == "finish" and (PHASES, phase) not in self._cases:
                    self._record_phase(result, phase, "skipped", "the phase was skipped", 0.0)
            self._write()
        return bool(failed_phase and failed_phase in state.phases and state.phases[failed_phase]["error"] is not None)

    def _record_judgement(self, data: t.Mapping[str, t.Any]) -> None:
        if isinstance(data.get("judgements"), list):
            self._green = data.get("green")
            self._properties["verdict"] = str(data.get("verdict"))
            for judgement in data["judgements"]:
                if _MASKED not in str(judgement):  # skip redacted judgements; they are read from results.json later
                    self._add_case(objective_case(judgement), write=False)

    def _record_phase(
        self, result: CallbackTaskResult, phase: str, state: CaseState, message: str = "", seconds: float | None = None
    ) -> None:
        """Create or update the test case for a phase.

        All of the phase's tasks and hosts share this one test case, which keeps the first failure.
        """
        existing, seconds = self._cases.get((PHASES, phase)), self._seconds(result) if seconds is None else seconds
        if existing is not None:
            existing.seconds = max(existing.seconds, seconds)
            if existing.state in RED or (state == "skipped"):
                return
        text = _details(self._masked_result(result)) if state == "error" else ""
        case = JUnitCase(PHASES, phase, state, seconds, "phase-failed", message, text)
        if existing is not None:
            case.seconds = existing.seconds
        self._add_case(case)

    def _record_run(self, action: str, data: t.Mapping[str, t.Any]) -> None:
        """Record the run's results folder, id, scale and scenario. After a `report` task, also read results.json."""
        if data.get("results_path") and _MASKED not in data["results_path"]:
            self._folder = str(data["results_path"])
            self._properties["results"] = self._folder
        for name in ("run_id", "scale", "scenario"):
            if data.get(name):
                self._properties[name] = str(data[name])
        self._suite_name = suite_name(self._properties)
        if action != "report":
            return
        self._green = data.get("green", self._green)
        if not self._folder:
            return  # a results.json in the current folder would be another run's
        try:
            document = load(Path(self._folder) / "results.json")
        except ResultsError:
            return  # results.json could not be written, which the report task already reports
        self._green = document["judgement"]["green"]
        self._suite_name = suite_name(document["run"])
        self._properties = suite_properties(document, self._folder)
        cases = document_cases(document, self._folder)
        # Drop skipped phases that are not part of this scenario.
        scenario_phases = {case.name for case in cases if case.classname == PHASES}
        for key, case in list(self._cases.items()):
            if case.classname == PHASES and case.state == "skipped" and case.name not in scenario_phases:
                del self._cases[key]
        for case in cases:
            existing = self._cases.get((case.classname, case.name))
            if existing is None:
                self._cases[case.classname, case.name] = case  # results.json is already masked
            elif case.classname == OBJECTIVES and case.state in RED:
                self._add_case(case, write=False)  # only the results know the cause
            elif existing.state not in RED:
                # A phase can stop early without failing its task, so take the failure from results.json.
                if case.state in RED:
                    existing.state, existing.kind, existing.message = case.state, case.kind, case.message
                existing.output, existing.attachments = case.output, case.attachments
        # List the failed phases in the order of the results, which begins with the first cause.
        for key in ((PHASES, case.name) for case in cases if case.classname == PHASES and case.state in RED):
            self._cases[key] = self._cases.pop(key)

    def _seconds(self, result: CallbackTaskResult) -> float:
        started = self._task_start_times.get((ansible_compat.task_id(result.task), result.host.get_name()))
        return time.monotonic() - started if started is not None else 0.0

    def _add_case(self, case: JUnitCase, *, write: bool = True) -> None:
        for name in ("message", "text", "output"):
            setattr(case, name, self._secrets.out_of(getattr(case, name)))
        # Mask secrets in a test case's name only if it is a task name; other names are constants or host names.
        if case.classname == TASKS:
            case.name = self._secrets.out_of(case.name)
        self._cases[(case.classname, case.name)] = case
        if write:
            self._write()

    def _write(self) -> None:
        targets = [self._path] if self._path else []
        if self._folder:
            targets.append(os.path.join(self._folder, "junit.xml"))
        if not targets or self._playbook_case is None:
            return
        content = build(
            adding_up(list(self._cases.values()), time.monotonic() - self._began, self._playbook_case),
            name=self._suite_name,
            timestamp=self._timestamp,
            hostname=platform.node(),
            properties=self._properties,
            case_properties=self._case_properties,
        )
        for target in dict.fromkeys(os.path.abspath(os.path.expanduser(target)) for target in targets):
            path = Path(target)
            sudo_owner.make_folder(path.parent)
            write_whole(path, content)
            sudo_owner.hand_over(path)


def _no_verdict_message() -> str:
    """Return the message for a load test that ended without generating any load, although no task failed."""
    options = {"subset": "--limit", "tags": "--tags", "skip_tags": "--skip-tags", "start_at_task": "--start-at-task"}
    given_options = [
        option for name, option in options.items() if context.CLIARGS.get(name) not in (None, [], (), ["all"], ("all",))
    ]
    why = f": {' and '.join(given_options)} skipped the tasks that send the load" if given_options else ""
    return f"No load was sent, so nothing was tested{why}."


def _has_plan(blocks: t.Iterable[Block]) -> bool:
    """Return whether ``blocks`` contain, at any depth, a task that plans a load test or runs a series of them."""
    return any(
        task.action == "warren.load._series"
        or (task.action == "warren.load._run" and task.args.get("stage") == "prepare")
        for task in ansible_compat.tasks_in(blocks)
    )


def _action_and_phase(result: CallbackTaskResult) -> tuple[str, str | None]:
    """Return a result's action name, without the `warren.load.` prefix, and its phase (None if it has none)."""
    action = action_of(result.task)
    name = action.removeprefix("warren.load.")
    return name, None if name == action else PHASE_OF.get(name)


def _run_from_arguments(result: CallbackTaskResult) -> dict[str, str]:
    """Return the run's results folder, id, scale and scenario from the arguments of a `report` task.

    The arguments are used because Ansible may redact the task's result, but not its arguments.
    """
    arguments = getattr(result.task, "args", {})
    run = arguments["run"] if isinstance(arguments.get("run"), dict) else {}
    if not (arguments.get("results_dir") and run.get("id")):
        return {}
    folder = run_folder(os.path.expandvars(str(arguments["results_dir"])), str(run["id"]))
    names = {"run_id": run["id"], "scale": run.get("scale"), "scenario": run.get("scenario")}
    return {"results_path": str(folder)} | {name: str(value) for name, value in names.items() if value}


def _message(data: t.Mapping[str, t.Any]) -> str:
    """Return a task result's message on one line. For a loop, return the message of the first failed item."""
    for item in data.get("results") or []:
        if isinstance(item, dict) and (item.get("failed") or item.get("unreachable")):
            return _message(item)
    text = data.get("msg") or data.get("censored") or data.get("stderr") or "failed without a message"
    return shell.shortened(str(text), _MAX_TEXT_LENGTH)


def _details(data: t.Mapping[str, t.Any]) -> str:
    """Return a failed task's crash, or its message, output and log tail. Other result keys may be unsafe to show."""
    if (crash := data.get("_crash")) and crash["stack"]:
        return start_crashes.text(shapes.load(StartCrashRow, crash))[:_MAX_TEXT_LENGTH]
    parts = [f"{key}:\n{data[key]}" for key in ("msg", "stdout", "stderr", "log_tail") if data.get(key)]
    return "\n\n".join(parts)[:_MAX_TEXT_LENGTH]
