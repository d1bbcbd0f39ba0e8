# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stdout callback that hides Ansible's routine output and shows only changes, failures and messages."""

from __future__ import annotations

DOCUMENTATION = r"""
name: quiet
type: stdout
short_description: Show only changes, failures and messages
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Hides Ansible's routine output, so that the plan, progress lines and summary of a load test stand out. That output
    comes from action plugins, not from this callback.
  - On a terminal, each running step has one line that updates in place. If E(NO_COLOR), E(CI) or C(TERM=dumb) is set,
    each step prints a plain line when it has news, at most every 15 s. The same applies if ansible-runner runs the
    playbook, or if the output is a pipe.
  - The output does not grow with the number of hosts. Hosts on which a task changed something, or failed for the same
    reason, share a line. So do hosts with equal counts in a long recap. The recap omits hosts that took no part.
  - Once enabled, the callback needs no further configuration. The callback hides skipped tasks and the warning about a
    discovered Python interpreter. All retries of a task share one line.
  - Text that GitHub's runner would obey, such as C(::warning::) or C(##[warning]), is printed with a space in it.
  - With C(-v), or with E(ANSIBLE_STDOUT_CALLBACK=default), everything is shown as Ansible usually does.
extends_documentation_fragment:
  - default_callback
  - result_format_callback
options:
  # Ansible's options with other defaults, so that this callback needs no further settings.
  display_skipped_hosts:
    description: Whether to show skipped tasks.
    type: bool
    default: false
    env:
      - name: ANSIBLE_DISPLAY_SKIPPED_HOSTS
    ini:
      - section: defaults
        key: display_skipped_hosts
    vars:
      - name: ansible_display_skipped_hosts
  check_mode_markers:
    description: Whether to print C(DRY RUN) at the start and end of a run in check mode.
    type: bool
    default: true
    env:
      - name: ANSIBLE_CHECK_MODE_MARKERS
    ini:
      - section: defaults
        key: check_mode_markers
  result_format:
    description: The format of task results.
    type: str
    default: yaml
    choices: [json, yaml]
    env:
      - name: ANSIBLE_CALLBACK_RESULT_FORMAT
    ini:
      - section: defaults
        key: callback_result_format
requirements:
  - choosing it, C(stdout_callback = warren.load.quiet) in C(ansible.cfg)
"""

import atexit
import contextlib
import dataclasses
import logging
import os
import re
import signal
import sys
import time
import typing as t
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from ansible import constants as C  # noqa: N812, Ansible's conventional alias
from ansible.errors import AnsibleError
from ansible.plugins.callback.default import CallbackModule as Default

from ..module_utils.text import untrusted
from ..plugin_utils.actions.delegation import action_of, host_of
from ..plugin_utils.actions.folded_output import MAX_LISTED_HOSTS, Groups, folded_stats
from ..plugin_utils.actions.live_lines import Board
from ..plugin_utils.actions.lost_output import discarding_on_error
from ..plugin_utils.actions.progress_display import next_sign_of_life
from ..plugin_utils.ansible_glue.ansible_compat import (
    AggregateStats,
    CallbackTaskResult,
    Host,
    IncludedFile,
    Play,
    Task,
    play_variables,
    show_warnings,
    task_id,
)
from ..plugin_utils.display.ci_commands import without_workflow_commands
from ..plugin_utils.display.host_names import folded
from ..plugin_utils.phases import PHASE_OF_MODULE
from ..plugin_utils.results.redaction import SecretCollector, masked_verdict

DEBUG_ACTIONS = ("debug", "ansible.builtin.debug", "ansible.legacy.debug")
# These actions print their own final progress line, so the callback prints no "changed" line for them.
STEP_ACTIONS = tuple(f"warren.load.{name}" for name in (*PHASE_OF_MODULE, "_run", "cleanup"))
# No "still running" line is printed for these actions, because progress is already displayed while they run.
ACTIONS_WITH_PROGRESS = (*STEP_ACTIONS, *(f"warren.load.{name}" for name in ("_series", "fault", "fault_target")))
# These stages of a load test print no progress lines, so a "still running" line is printed for them.
SILENT_STAGES = (
    "check",
    "survey",
    "replace",
    "create_sandbox_hosts",
    "try_container",
    "remove_sandbox_hosts",
    "begin",
    "prepare_generator",
    "inspect",
    "watch",
    "prepare",
    "collect",
    "conclude",
    "finish",
)
COLOURS = re.compile(r"\x1b\[[\d;]*m")
# Matches the warning that Ansible prints for every host unless `interpreter_python = auto_silent` is set.
INTERPRETER_WARNING = re.compile(r"\[WARNING\]: Host \S+ is using the discovered Python interpreter")
FIRST_REMINDER = 10.0  # seconds after which a task that is still running is named
MAX_REASONS = 5  # different failures of a task that are shown in full
# Result keys to hide when a task fails: Ansible's bookkeeping, and data that our tasks pass to each other.
HIDDEN_RESULT_KEYS = (
    *("changed", "exception", "failed", "failed_when_result", "invocation", "msg", "warnings", "deprecations"),
    *(
        "unreached",
        "holder",
        "claims",
        "ansible_facts",
        "attempts",
        "phase",
        "step",
        "failed_when_suppressed_exception",
    ),
)


def _calls(task: Task, name: str) -> bool:
    return action_of(task) == f"warren.load.{name}"


def _shows_progress(task: Task) -> bool:
    is_silent = task.action not in ACTIONS_WITH_PROGRESS or task.args.get("stage") in SILENT_STAGES
    return not is_silent or _calls(task, "_lima_vms")


@dataclasses.dataclass
class _RunningTask:
    task: Task
    began: float
    hosts: list[str] = dataclasses.field(default_factory=list)  # those that are running it now
    done: int = 0  # hosts on which it did not fail
    total: int = 0  # hosts of the play, once it has started on many
    shown: str = ""  # the progress in its last reminder

    def next_reminder(self, after: float) -> float:
        age = after - self.began
        return self.began + (FIRST_REMINDER if age < FIRST_REMINDER else next_sign_of_life(age))

    def progress(self) -> str:
        if not self.total:
            return ", ".join(sorted(self.hosts))
        return f"{self.done} of {self.total} {'workers ready' if _calls(self.task, '_join') else 'hosts done'}"


def _indented(message: object) -> str:
    return untrusted.sanitise_text(str(message).strip()).replace("\n", "\n  ")


class FilteredStream:
    """A text stream wrapper that passes each write through ``edit`` and prints it above the live progress lines."""

    def __init__(self, stream: t.TextIO, edit: Callable[[str], str]) -> None:
        self._stream, self._edit = stream, edit

    def write(self, text: str) -> int:
        board = Board.active
        if board is None:
            self._stream.write(self._edit(text))
        elif not board.receive(text, self._edit):
            edited = self._edit(text)
            with board.print_above(COLOURS.sub("", edited)):
                self._stream.write(edited)
                self._stream.flush()
        return len(text)

    def __getattr__(self, name: str) -> object:
        return getattr(self._stream, name)


class CallbackModule(Default):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "warren.load.quiet"

    def __init__(self) -> None:
        super().__init__()
        # Ansible does not flush during a task, so a pipe or a CI log would show progress only after the phase ends.
        if hasattr(sys.stdout, "reconfigure"):
            sys.stdout.reconfigure(line_buffering=True)
        self._secrets = SecretCollector()
        Board.open(sys.stdout)
        # Filter stdout, stderr and the log, because warnings, errors and action plugins' output bypass callbacks.
        sys.stdout, sys.stderr = FilteredStream(sys.stdout, self._filter), FilteredStream(sys.stderr, self._filter)
        logging.getLogger("ansible").addFilter(self._filter_log)
        self._play: Play | None = None
        self._has_new_secrets = False
        self._already_shown: set[str] = set()
        self._groups = Groups()
        # Report slow tasks from a SIGALRM handler. A thread would be unsafe, because this process forks workers.
        self._running_tasks: dict[str, _RunningTask] = {}
        self._last_alarm = 0.0  # when the SIGALRM handler last ran
        signal.signal(signal.SIGALRM, self._on_alarm)
        # Ansible's forked workers use SIGALRM for task timeouts, so restore the default handler in them.
        os.register_at_fork(after_in_child=partial(signal.signal, signal.SIGALRM, signal.SIG_DFL))
        # Cancel the alarm at exit, where Python restores the default SIGALRM handler, which kills the process.
        atexit.register(signal.setitimer, signal.ITIMER_REAL, 0)
        # Ctrl-C ends a playbook without a recap. Forked workers must not print the same lines again.
        atexit.register(self._print_groups)
        os.register_at_fork(after_in_child=self._groups.take)

    def _filter(self, text: str) -> str:
        """Remove secrets, workflow commands, non-colour control codes, and Ansible's interpreter discovery warning."""
        if INTERPRETER_WARNING.search(text) and not self._display.verbosity:
            return ""
        # Strip colour codes before masking, because they would break up a multi-line secret and prevent a match.
        colourless = COLOURS.sub("", text)
        clean = without_workflow_commands(self._clean(colourless))
        return text if clean == colourless else clean

    def _filter_log(self, record: logging.LogRecord) -> bool:
        record.msg, record.args = self._filter(record.getMessage()), None
        return bool(record.msg)

    def _on_alarm(self, *_signal: object) -> None:
        """Handle SIGALRM: print any "still running" lines that are due, and schedule the next alarm."""
        now = time.monotonic()
        running = [task for task in self._running_tasks.values() if task.hosts]
        for task in (task for task in running if now >= task.next_reminder(self._last_alarm)):
            age, progress = f"{now - task.began:.0f} s", task.progress()
            if progress != task.shown:
                line = self._format_task_line(age, progress, task.task)
            elif len(running) > 1:
                line = self._format_task_line(age, "still running", task.task)
            else:
                line = f"{age:<9} still running"
            task.shown = progress
            # Bypass stdout's buffer, because the signal may have interrupted a write to that buffer.
            above_rows = Board.active.print_above("\n") if Board.active else contextlib.nullcontext()
            with above_rows, discarding_on_error(sys.stdout):
                os.write(sys.stdout.fileno(), f"{line}\n".encode())
        self._last_alarm = now
        if running:
            signal.setitimer(signal.ITIMER_REAL, min(task.next_reminder(now) for task in running) - now)

    def _mark_finished(self, result: CallbackTaskResult, *, failed: bool = False) -> None:
        running = self._running_tasks.get(task_id(result.task))
        if running and result.host.name in running.hosts:
            running.hosts.remove(result.host.name)
            running.done += not failed

    def _count_play_hosts(self) -> int:
        variables = play_variables(self._play) if self._play else {}
        return len(variables.get("ansible_play_hosts", ()))

    def _report(self, word: str, host: str, task: Task, details: Sequence[str] = ()) -> None:
        """Print a change or a failure, or keep it until the task has ended on all hosts that may share its line."""
        # Trouble should not wait for a slow host.
        max_ungrouped = MAX_LISTED_HOSTS if details or word == "retrying" else 1
        # Failed hosts drop out of the play, so the host count is only reliable at the task's first report.
        should_group = bool(self._groups) or self._count_play_hosts() > max_ungrouped
        self._groups.add(word, host, task, details)
        if not should_group:
            self._print_groups()

    def _print_groups(self) -> None:
        """Print what the hosts changed, and how they failed, since the last call."""
        groups = self._groups.take()
        failures = sorted((group for group in groups if group.details), key=lambda group: -len(group.hosts))
        for group in (group for group in groups if not group.details):
            hosts = f"{len(group.hosts)} hosts" if len(group.hosts) > MAX_LISTED_HOSTS else folded(group.hosts)
            self._print_task_line(group.word, hosts, group.task, C.COLOR_CHANGED)
        for group in failures[:MAX_REASONS]:
            self._print_task_line(group.word, folded(group.hosts), group.task, C.COLOR_ERROR)
            message, *more_details = group.details
            # Print each failure message only once, because the same failure is raised again after the run's cleanup.
            for text in (f"  {'as above' if message in self._already_shown else message}", *more_details):
                self._display.display(text, color=C.COLOR_ERROR)
            self._already_shown.add(message)
        if unshown_hosts := [host for group in failures[MAX_REASONS:] for host in group.hosts]:
            self._print_task_line("FAILED", folded(unshown_hosts), failures[MAX_REASONS].task, C.COLOR_ERROR)
            self._display.display("  for other reasons, which -v shows", color=C.COLOR_ERROR)

    def _between_tasks(self) -> None:
        self._print_groups()
        self._running_tasks = {key: task for key, task in self._running_tasks.items() if task.hosts}

    def v2_playbook_on_task_start(self, task: Task, is_conditional: bool) -> None:
        self._between_tasks()
        super().v2_playbook_on_task_start(task, is_conditional)

    def v2_playbook_on_handler_task_start(self, task: Task) -> None:
        self._between_tasks()
        super().v2_playbook_on_handler_task_start(task)

    def v2_playbook_on_no_hosts_remaining(self) -> None:
        self._between_tasks()
        super().v2_playbook_on_no_hosts_remaining()

    def v2_playbook_on_stats(self, stats: AggregateStats) -> None:
        self._between_tasks()
        super().v2_playbook_on_stats(stats if self._display.verbosity else folded_stats(stats))

    def _collect_secrets(self, result: CallbackTaskResult) -> None:
        """Collect the secrets in a task result, so that they are masked when the result is shown."""
        try:
            self._secrets.learn(self._play, result)
        except AnsibleError:
            # Secrets cannot be collected if a variable is undefined, but text that looks like a secret is still masked.
            pass

    @staticmethod
    def host_label(result: CallbackTaskResult) -> str:
        """Return the host's name for display. For a delegated task, include the host that it was delegated to."""
        return host_of(result)

    @staticmethod
    def _format_task_line(word: str, host: str, task: Task) -> str:
        """Format a line like `changed   manager-1: Start the first manager`. The role name is shown only with -v."""
        return untrusted.sanitise_line(f"{word:<9} {host}: {task.get_name().rpartition(' : ')[2].strip()}")

    def _clean(self, text: str) -> str:
        return self._secrets.out_of(untrusted.sanitise_text(text))

    def _dump_results(self, result: Mapping[str, object], *args: object, **options: object) -> str:
        """Format a task result with secrets masked. Masking comes first, because YAML may wrap a secret over lines."""
        return str(super()._dump_results(untrusted.clean(result, self._clean), *args, **options))

    def _print_task_line(self, word: str, host: str, task: Task, color: str | None = None) -> None:
        self._display.display(self._format_task_line(word, host, task), color=color)

    def v2_playbook_on_play_start(self, play: Play) -> None:
        self._between_tasks()
        if self._display.verbosity:
            super().v2_playbook_on_play_start(play)
        self._play = play

    def v2_playbook_on_no_hosts_matched(self) -> None:
        if self._display.verbosity:
            super().v2_playbook_on_no_hosts_matched()

    def v2_playbook_on_include(self, included_file: IncludedFile) -> None:
        if self._display.verbosity:
            super().v2_playbook_on_include(included_file)

    def v2_runner_on_start(self, host: Host, task: Task) -> None:
        if self._display.verbosity:
            super().v2_runner_on_start(host, task)
        elif not _shows_progress(task):
            running = self._running_tasks.setdefault(task_id(task), _RunningTask(task, time.monotonic()))
            running.hosts.append(host.name)
            if not running.total and running.done + len(running.hosts) > MAX_LISTED_HOSTS:
                running.total = self._count_play_hosts()
            if not 0 < signal.getitimer(signal.ITIMER_REAL)[0] < FIRST_REMINDER:
                signal.setitimer(signal.ITIMER_REAL, FIRST_REMINDER)

    def v2_runner_on_skipped(self, result: CallbackTaskResult) -> None:
        self._mark_finished(result)
        super().v2_runner_on_skipped(result)

    def v2_runner_on_unreachable(self, result: CallbackTaskResult) -> None:
        self._mark_finished(result, failed=True)
        self._collect_secrets(result)
        if self._display.verbosity:
            super().v2_runner_on_unreachable(result)
        elif not result.task.ignore_unreachable:
            message = _indented(result.result.get("msg", ""))
            self._report("UNREACHABLE", self.host_label(result), result.task, [message])

    def v2_runner_retry(self, result: CallbackTaskResult) -> None:
        text = self._format_task_line("retrying", self.host_label(result), result.task)
        if self._display.verbosity:
            self._collect_secrets(result)
            super().v2_runner_retry(result)
        elif text not in self._already_shown:
            self._already_shown.add(text)
            self._report("retrying", self.host_label(result), result.task)

    def v2_runner_item_on_failed(self, result: CallbackTaskResult) -> None:
        self._collect_secrets(result)
        if self._display.verbosity or not (result.task.ignore_unreachable and result.result.get("unreachable")):
            super().v2_runner_item_on_failed(result)

    def v2_runner_item_on_ok(self, result: CallbackTaskResult) -> None:
        if self._display.verbosity:
            self._collect_secrets(result)
            super().v2_runner_item_on_ok(result)

    def v2_runner_on_ok(self, result: CallbackTaskResult) -> None:
        self._mark_finished(result)
        if line := masked_verdict(result):
            sys.stdout.write(f"{line}\n")
            self._display.display(line, log_only=True)
            return
        if self._display.verbosity or result.task.action in DEBUG_ACTIONS or self._has_new_secrets:
            self._collect_secrets(result)
        # The values of the services file are registered only after this call.
        self._has_new_secrets = _calls(result.task, "_evaluate")
        if self._display.verbosity:
            super().v2_runner_on_ok(result)
            return
        show_warnings(self, result)
        if result.task.action in DEBUG_ACTIONS:
            message = result.result.get("msg")
            self._display.display(
                untrusted.sanitise_text(message)
                if isinstance(message, str)
                else self._dump_results(result.result).strip()
            )
        elif result.result.get("changed") and (result.task.check_mode or result.task.action not in STEP_ACTIONS):
            word = "would" if result.task.check_mode else "changed"
            text = self._format_task_line(word, self.host_label(result), result.task)
            if text not in self._already_shown:
                self._report(word, self.host_label(result), result.task)
            if result.task.check_mode:  # in check mode, a repeated task would report the same change again
                self._already_shown.add(text)

    def v2_runner_on_failed(self, result: CallbackTaskResult, ignore_errors: bool = False) -> None:
        self._mark_finished(result, failed=True)
        self._collect_secrets(result)
        if result.result.get("reraised") and not self._display.verbosity:
            return
        if self._display.verbosity or (result.task.loop and "results" in result.result):
            super().v2_runner_on_failed(result, ignore_errors)
            return
        if ignore_errors:
            return
        if result.result.get("_summarised"):
            self._print_task_line("FAILED", self.host_label(result), result.task, C.COLOR_ERROR)
            return
        details = [_indented(result.result.get("msg", ""))]
        extra = {
            name: value
            for name, value in result.result.items()
            if value and name not in HIDDEN_RESULT_KEYS and name[0] != "_"
        }
        if (result.result.get("_crash") or {}).get("stack") and "bring_up" in result.task.tags:
            extra = {}  # _bring_up.yml or the summary prints the stack
        if extra:
            details.append(self._dump_results(extra).rstrip().lstrip("\n"))
        self._report("FAILED", self.host_label(result), result.task, details)
