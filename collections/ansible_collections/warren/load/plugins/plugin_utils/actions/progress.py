# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run a module on its host and show its progress live.

Modules cannot print, and ``async`` with ``poll`` reports only that a job is still running. So the module continues in
the background, and the action plugin polls the engine's ``status.json`` and the job's result every few seconds. Each
poll also renews a lease. The engine stops when the lease expires, because neither Ctrl-C nor the death of this process
reaches it. If this process sees ansible-playbook end, it revokes the lease, and the engine stops at its next check.
"""

from __future__ import annotations

import contextlib
import os
import time
import typing as t

from ansible.errors import AnsibleConnectionFailure

from ...module_utils.generator.engine.job import CRASHED, TIMED_OUT, Job
from ...module_utils.generator.engine.status import lease_text
from ...module_utils.records.limits import OPTIONS
from ...module_utils.text import untrusted
from ...module_utils.text.masking import masked
from ..ansible_glue import ansible_compat
from ..settings.follow_up import advise
from .playbook_process import Ended, playbook_pid, raise_on_signals
from .polling import POLL, Poll, parse_poll, poll_command, poll_here
from .progress_display import StepProgress
from .unreachable_hosts import ReachingAction, unreachable_reason

UNRESPONSIVE_TIMEOUT = 60.0  # seconds to wait for an unresponsive host before the task fails
RESULT_TIMEOUT = 5.0  # seconds to wait for a result after the engine's process has exited
SILENCE = 20.0  # seconds without a new status after which a module counts as silent
STOP_TIMEOUT = 45.0  # seconds to wait for the result of a module that was told to stop
GRACE = 60.0  # seconds past its deadline after which a module is killed
DEADLINE = 3600.0  # the deadline in seconds for a module that was given none
MAX_JOB_SECONDS = 86400.0  # after which a module is killed whose deadline resets on progress


class _Job:
    """What the polls have shown of a running module. Times are those of ``time.monotonic()``."""

    def __init__(self, results_file: str, limit: float, pid: int | None = None, *, deadline_moves: bool) -> None:
        self.results_file = results_file
        self.started_at = time.monotonic()
        self.answered_at = self.started_at
        self.stopping_since: float | None = None
        self.pid = pid
        self.text = ""
        self.is_asking = False
        """Whether the module waits for the controller to coordinate it with other generators."""
        self._limit = limit
        self._deadline_moves = deadline_moves
        self._done: object = None
        self._progressed_at = self.started_at
        self._status_stamp: object = None
        self._stamp_seen_at = self.started_at
        self._gone_since: float | None = None

    def record(self, poll: Poll, now: float) -> None:
        """Take note of the host's answer."""
        self.answered_at = now
        text = masked(untrusted.sanitise_line(str(poll.status.get("text") or self.text)))
        done = poll.status.get("done")
        if self._deadline_moves and (text, done) != (self.text, self._done):
            self._progressed_at = now
        self.text = text
        self.is_asking = bool(poll.status.get("asks"))
        self._done = done
        if isinstance(engine_pid := poll.status.get("pid"), int):
            self.pid = engine_pid
        if poll.alive is False:
            self._gone_since = self._gone_since or now
        else:
            self._gone_since = None

    def check_silence(self, poll: Poll, now: float) -> bool:
        """Return True once for every SILENCE seconds in which the module writes no status."""
        stamp = poll.status.get("updated")
        is_silent = stamp == self._status_stamp and now - self._stamp_seen_at > SILENCE
        if is_silent or stamp != self._status_stamp:
            self._status_stamp = stamp
            self._stamp_seen_at = now
        return is_silent

    def reason_to_give_up(self, now: float) -> str | None:
        """Return why no result can be expected any more, or None if it still can."""
        if self._gone_since is not None and now - self._gone_since > RESULT_TIMEOUT:
            return f"its process ({self.pid}) is gone and left no result"
        if now - self._progressed_at > self._limit + GRACE:
            since = "its last progress" if self._progressed_at > self.started_at else "its start"
            return f"there is no result {self._limit + GRACE:.0f} s after {since}"
        return None


class ProgressAction(ReachingAction):
    """Base class for action plugins that run a module and show its progress. A subclass sets ``phase``."""

    phase = ""
    runs_in_check_mode = False
    """Whether the module runs in check mode. If not, the task is skipped."""
    takes_lease_back = False
    """Whether the module runs even after `_run_lock` has permanently revoked the lease."""
    relays_captures = False
    """Whether the task returns early, leaving its module running, so that a profiling request can be forwarded."""
    deadline_moves = False
    """Whether the deadline restarts whenever the phase makes progress."""
    reading_seconds = 0.0
    """For how long the module may read a long journal. Its own deadline leaves that time out."""

    def run(self, tmp: str | None = None, task_vars: dict[str, object] | None = None) -> dict[str, t.Any]:
        """Let Ansible skip the task in check mode. It deprecates a result in which the action itself sets "skipped"."""
        self._supports_check_mode = self.runs_in_check_mode
        return super().run(tmp, task_vars)

    def act(self, task_vars: dict[str, object]) -> dict[str, t.Any]:
        """Run the task's module, show its progress, and return its result. On failure, ``msg`` has the error."""
        return self.follow(self._task.action, self._task.args, task_vars)

    def follow(self, module: str, arguments: dict[str, t.Any], task_vars: dict[str, object]) -> dict[str, t.Any]:
        """Run ``module`` with ``arguments``, show its progress, and return its result."""
        self._module, self._arguments = module, arguments
        if self._task.check_mode:
            return super().act(task_vars)
        work_dir = str(self._arguments.get("work_dir") or "")
        if not work_dir:
            # Without a work folder there is no status to poll. Let the module report the missing argument.
            return super().act(task_vars)
        try:
            if work_dir.startswith("~"):
                work_dir = self._remote_expand_user(work_dir)
            with raise_on_signals():
                return self._follow(work_dir, task_vars)
        except Ended:
            self._revoke_lease(work_dir)
            raise
        except AnsibleConnectionFailure as error:
            return self._failure(unreachable_reason(error))

    def polled(self, status: dict[str, object]) -> None:
        """Handle the engine's status after each poll of a running module. Subclasses may override this hook."""

    def must_stop(self, *, is_silent: bool) -> bool:
        """Return whether to stop the running module. Subclasses may override this hook, which follows each poll.

        ``is_silent`` is true once for every SILENCE seconds in which the module writes no status.
        """
        return False

    def _progress(self) -> StepProgress:
        return StepProgress(self.phase, self._arguments.get("_shown"))

    def _follow(self, work_dir: str, task_vars: dict[str, object]) -> dict[str, object]:
        """Start the module in the background, unless its `job` runs already, and return its result."""
        limit = _deadline_seconds(self._arguments.get("deadline")) + self.reading_seconds + GRACE
        parent_pid = playbook_pid()
        if running := self._arguments.get("job"):
            job = _Job(str(running), limit, deadline_moves=self.deadline_moves)
            return self._wait_for_result(work_dir, job, parent_pid)
        seconds = int(MAX_JOB_SECONDS if self.deadline_moves else limit)
        options = Job(lease=lease_text(parent_pid), takes_lease_back=self.takes_lease_back, seconds=seconds)
        start_result = self._execute_module(self._module, {**self._arguments, "_job": options}, task_vars=task_vars)
        results_file = start_result.get("results_file")
        if start_result.get("failed") or not results_file:
            return dict(start_result)
        job = _Job(str(results_file), limit, start_result["pid"], deadline_moves=self.deadline_moves)
        return self._wait_for_result(work_dir, job, parent_pid)

    def _wait_for_result(self, work_dir: str, job: _Job, parent_pid: int) -> dict[str, object]:
        """Wait for a running module and return its result.

        If the module keeps running in the background, the result contains its job id under "job".
        """
        with contextlib.closing(self._progress()) as progress:
            result = self._wait(work_dir, job, parent_pid, progress)
        if "job" in result:
            return result | {"_shown": progress.shown}
        self._remove_results_file(job.results_file)
        return result

    def _wait(self, work_dir: str, job: _Job, parent_pid: int, progress: StepProgress) -> dict[str, object]:
        """Poll until the module has a result, the host or the engine stops responding, or the time limit passes."""
        is_here, next_poll = self._can_open(work_dir, job.results_file), 0.0
        while True:
            time.sleep(max(0.0, next_poll - time.monotonic()))  # a poll that fails does not wait
            next_poll = time.monotonic() + POLL
            poll = poll_here(work_dir, job.results_file, job.pid) if is_here else self._poll_host(work_dir, job)
            if os.getppid() != parent_pid:
                raise Ended
            now = time.monotonic()
            if poll is None:
                if now - job.answered_at > UNRESPONSIVE_TIMEOUT:
                    return self._failure(
                        f"the host has not answered for {UNRESPONSIVE_TIMEOUT:.0f} s",
                        "the load engine on that host stops by itself within 30 s",
                    )
                continue
            job.record(poll, now)
            if poll.result is not None:
                progress.close(job.text)
                return self._result(poll)
            progress.update(job.text, poll.status)
            self.polled(poll.status)
            self._stop_if_needed(work_dir, job, poll, now)
            if result := self._early_result(job, poll, now):
                return result

    def _stop_if_needed(self, work_dir: str, job: _Job, poll: Poll, now: float) -> None:
        """Tell the module to stop, once, if ``must_stop()`` says so."""
        is_silent = job.check_silence(poll, now)
        if job.stopping_since is None and self.must_stop(is_silent=is_silent):
            job.stopping_since = now
            self._revoke_lease(work_dir)

    def _early_result(self, job: _Job, poll: Poll, now: float) -> dict[str, object] | None:
        """Return the task's result if it must end before its module has one, or None to keep waiting."""
        if job.stopping_since is not None and now - job.stopping_since > STOP_TIMEOUT:
            return self._failure(f"it has no result {STOP_TIMEOUT:.0f} s after it was told to stop")
        capture = poll.status.get("capture")
        if self.relays_captures and isinstance(capture, dict) and capture != self._arguments.get("capture"):
            return {"changed": False, "job": job.results_file, "capture": capture}
        ask_after = self._arguments.get("ask_after")
        if ask_after and poll.status.get("done") == 0 and now - job.started_at >= float(ask_after):
            return {"changed": False, "job": job.results_file}
        if reason := job.reason_to_give_up(now):
            return self._failure(reason)
        return None

    def _revoke_lease(self, work_dir: str) -> None:
        """Tell the load engine to stop, by replacing its lease file with a dangling symlink, as lock.py does.

        Deleting the file would not be enough, because a later ``touch`` would recreate it. The symlink also stops an
        engine that is still starting.
        """
        lease = work_dir + "/lease"
        quote = self._connection._shell.quote
        try:
            self._low_level_execute_command(f"ln -sfn {quote(lease + '.taken/nowhere')} {quote(lease)}")
        except AnsibleConnectionFailure:
            pass

    def _remove_results_file(self, results_file: str) -> None:
        try:
            self._low_level_execute_command(f"rm -f {self._connection._shell.quote(results_file)}")
        except AnsibleConnectionFailure:
            pass

    def _can_open(self, *paths: str) -> bool:
        """Return whether these paths of the host name the same files for this process, and for the same user."""
        return self._connection.transport == "local" and not self._connection.become and all(map(os.path.isabs, paths))

    def _poll_host(self, work_dir: str, job: _Job) -> Poll | None:
        """Run the poll command and parse its output. Return None if the host gave no complete answer."""
        quote = self._connection._shell.quote
        command = poll_command(quote, work_dir, job.results_file, job.pid, patient=not job.is_asking)
        try:
            reply = self._low_level_execute_command(command)
        except AnsibleConnectionFailure:
            return None
        return parse_poll(str(reply.get("stdout") or ""))

    def _result(self, poll: Poll) -> dict[str, object]:
        """Return the module's result as if it had run synchronously, or a failed result if the module was killed."""
        result = poll.result or {}
        if CRASHED in result:
            return self._failure(f"its process ended ({result[CRASHED] or 'apparently killed'})")
        if TIMED_OUT in result:
            return self._failure(f"it was killed {GRACE:.0f} s after its deadline")
        return ansible_compat.module_result(self, poll.raw, result)

    def _failure(self, reason: str, *consequences: str) -> dict[str, object]:
        """Return a failed result whose message gives the reason, the journal's path and the remedy."""
        journal = f"{self._arguments.get('run_dir') or self._arguments['work_dir']}/journal.jsonl"
        reason = "; ".join((reason, *consequences))
        return {
            "failed": True,
            "changed": True,
            "msg": advise(
                f"The phase {self.phase} ended without a result: {reason}; its progress is recorded in {journal}. "
                "Run cleanup.yml to remove any leftovers.",
                "cleanup",
            ),
        }


def _deadline_seconds(value: object) -> float:
    """Parse a task's deadline, which may be a string.

    Return the default for an invalid deadline, which the module itself will reject.
    """
    try:
        seconds = float(str(value))
    except ValueError:
        return DEADLINE
    return seconds if 0 < seconds <= OPTIONS["deadline"] else DEADLINE
