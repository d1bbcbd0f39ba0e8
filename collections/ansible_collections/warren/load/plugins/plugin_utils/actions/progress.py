# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run a module on its host and show live how far it is.

Modules cannot print, and ``async`` with ``poll`` says only that a job still runs. So the action plugin starts the
module of its own name asynchronously, and then looks about once a second, with one shell command, at the engine's
``status.json`` and at the job's result. The same command renews the lease without which the engine stops: neither
Ctrl-C nor the death of this process reaches an asynchronous module. Where this process lives to see that
ansible-playbook ends, it takes the lease away, and the engine stops at its next look.

A host that cannot be reached is a failure here: Ansible's own "unreachable" passes rescue sections by, and a run has
its results to write and its verdict to give.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import math
import multiprocessing
import os
import re
import signal
import time
import typing as t

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.engine.status import lease_text
from ansible_collections.warren.load.plugins.module_utils.masking import masked
from ansible_collections.warren.load.plugins.plugin_utils._common import ansible_compat
from ansible_collections.warren.load.plugins.plugin_utils.actions.live_lines import NAME, Board, Row

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator

FIRST_POLL = (
    0.2  # seconds; later polls are further apart, so that a short phase ends at once and a long one costs little
)
POLL = 1.0  # seconds between polls
POLL_HERE = 0.25  # the same at first on this very machine, where a poll costs 4 to 10 ms of CPU instead of a trip
POLL_SHARE = 1 / 20  # of a phase's age: no poll need come sooner than that, so that watching a long phase is cheap
FIRST_LINE = 1.0  # seconds until the first progress line, so that a quick step prints only its last
LINE = 15.0  # seconds between two progress lines in a log
SHARE, STILL = 1 / 15, 30.0  # deprecated and ignored
LONELY = 60.0  # seconds without an answer of the host after which it is given up; its engine stops itself after 30
GONE = 5.0  # seconds for the result of a process that is gone to appear
START = 60.0  # seconds that a job may take until it says anything at all
GRACE = 60.0  # seconds on top of its own deadline after which a module is killed
DEADLINE = 3600.0  # seconds, for a module that was given no deadline
LONGEST = 86400.0  # seconds for a module whose deadline moves
STATUS = 65536  # bytes of status.json that are read

JOBS = "~/.ansible_async"  # where Ansible keeps the results of asynchronous modules
_MARK = "--warren.load--"


@dataclasses.dataclass(frozen=True)
class Poll:
    """What one look at the host brought."""

    status: dict[str, object]
    result: dict[str, object] | None
    """The module's result, None as long as it runs."""
    raw: str
    alive: bool | None
    """Whether the engine's process is there, None where it did not say which it is."""


def poll_command(quote: Callable[[str], str], work_dir: str, results_file: str, pid: int | None) -> str:
    """One shell command that renews the lease and prints status, result and whether the process is there."""
    alive = f"kill -0 {pid} 2>/dev/null && echo yes || echo no" if pid else "echo unknown"
    return (
        f"touch {quote(work_dir + '/lease')} 2>/dev/null; "
        f"head -c {STATUS} {quote(work_dir + '/status.json')} 2>/dev/null; "
        f"echo; echo {_MARK}; head -c {untrusted.REPLY} {quote(results_file)} 2>/dev/null; echo; echo {_MARK}; {alive}"
    )


def parse_poll(stdout: str) -> Poll | None:
    """The parts of what poll_command printed; None if it did not run to its end."""
    parts = re.split(rf"^{_MARK}\s*$", stdout, flags=re.MULTILINE)
    if len(parts) != 3:
        return None
    raw = parts[1].strip()
    result = _mapping(raw)
    # The wrapper's own stub says {"started": true, "finished": false}; a module's result says neither.
    done = bool(result) and not ("started" in result and not result.get("finished"))
    alive = {"yes": True, "no": False}.get(parts[2].strip())
    return Poll(_mapping(parts[0]), result if done else None, raw, alive)


def longest_pause(age: float, *, here: bool) -> float:
    """Seconds between two polls at most, of a phase ``age`` s old, ``here`` or on another machine."""
    return min(POLL, max(POLL_HERE, age * POLL_SHARE)) if here else POLL


class Lines:
    """Decides when a progress line is due. ``clock`` in seconds."""

    def __init__(self, phase: str, show: Callable[[str], None], clock: Callable[[], float] = time.monotonic) -> None:
        self._phase = phase
        self._show = show
        self._clock = clock
        self._text = ""
        self._shown = ""
        self._changed_at = clock()
        self._shown_at = self._changed_at + FIRST_LINE - LINE

    def update(self, text: str, *, last: bool = False, left: str = "") -> None:
        """Show ``text`` and the time ``left`` if the last line is old enough, and at the end in any case."""
        now = self._clock()
        if text != self._text:
            self._text, self._changed_at = text, now
        if not text:
            return
        if last:
            line = text
        elif now - self._shown_at < LINE:
            return
        elif now - self._changed_at >= LINE:
            line = f"{text} (unchanged for {now - self._changed_at:.0f} s)"
        else:
            line = f"{text}, {left}" if left else text
        if not (last and line == self._shown):
            self._shown, self._shown_at = line, now
            self._show(f"{self._phase:<{NAME}} {line}")


class _Progress:
    """Shows the progress of one step: as a row of the terminal's Board if there is one, else as plain lines."""

    def __init__(self, step: str) -> None:
        self._step = step
        self._display = Display()
        self._live = Board.active is not None
        self._lines = Lines(step, self._print, time.monotonic)
        self._begun = time.monotonic()
        self._counting: tuple[object, int] | None = None
        self._start = (self._begun, 0)  # when the count began to rise, and from where

    def update(self, text: str, status: dict[str, object]) -> None:
        done, total = (value if isinstance(value := status.get(key), int) else 0 for key in ("done", "total"))
        seconds = self._seconds_left(done, total, status.get("unit"))
        left = "" if seconds is None else f"{_clock_text(seconds)} left"
        self._lines.update(text, left=left)
        if self._live:
            percent = max(0, 100 * done // total) if total > 0 else None
            elapsed = f"{_clock_text(time.monotonic() - self._begun)} so far"
            self._display.display(
                Row(self._step, text or "starting", percent, left or elapsed).encode(), screen_only=True
            )

    def close(self, text: str = "") -> None:
        """Remove the row, and print ``text`` as the step's last line."""
        if self._live:
            self._live = False
            self._display.display(Row(self._step).encode(), screen_only=True)
            self._lines = Lines(self._step, self._print, time.monotonic)  # the screen has seen none of its lines
        self._lines.update(text, last=True)

    def _print(self, line: str) -> None:
        if self._live:
            self._display.display(line, log_only=True)
        else:
            self._display.display(line)

    def _seconds_left(self, done: int, total: int, unit: object) -> float | None:
        now = time.monotonic()
        if (unit, total) != self._counting or not done or done < self._start[1]:
            self._counting, self._start = (unit, total), (now, done)
        since, first = self._start
        if done >= total:
            return None
        if unit == "s":
            return total - done
        return (total - done) * (now - since) / (done - first) if done > first else None


def _clock_text(seconds: float) -> str:
    minutes, rest = divmod(math.ceil(seconds), 60)
    return f"{minutes // 60}:{minutes % 60:02}:{rest:02}" if minutes >= 60 else f"{minutes}:{rest:02}"


class Ended(BaseException):
    """ansible-playbook ends or has ended, and this worker of it with it."""


def playbook_pid() -> int:
    """The process of the ansible-playbook that this one works for. Raises Ended where that runs no more.

    A killed ansible-playbook leaves the process of the task that it is at, which goes on.
    """
    pid = os.getppid()
    playbook = multiprocessing.parent_process()
    if playbook is not None and playbook.pid != pid:
        raise Ended
    return pid


@contextlib.contextmanager
def signals_raise() -> Iterator[None]:
    """Have Ended raised by Ctrl-C and SIGTERM, which Ansible hands on to its workers."""

    def end(_number: int, _frame: object) -> t.NoReturn:
        raise Ended

    before = {number: signal.signal(number, end) for number in (signal.SIGINT, signal.SIGTERM)}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


def unreached(error: AnsibleConnectionFailure) -> str:
    """Why a host cannot be reached, as a clause for a sentence."""
    if "Failed to create temporary directory" in str(error):  # Ansible calls that unreachable, in five sentences
        return "Ansible cannot create its temporary folder there (set ansible_remote_tmp to a writable folder)"
    return f"the host cannot be reached ({' '.join(str(error).split()).rstrip('.')})"


class ReachingAction(ActionBase):
    """Base of action plugins that run the module of their own name, and fail where its host cannot be reached."""

    TRANSFERS_FILES = False
    _requires_connection = True
    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, object] | None = None) -> dict[str, object]:
        """Act, and turn a host that cannot be reached into a failed result."""
        super().run(tmp, task_vars)
        task_vars = task_vars or {}
        try:
            return self.act(task_vars)
        except AnsibleConnectionFailure as error:
            host = task_vars.get("inventory_hostname", "a host")
            return {
                "failed": True,
                "unreached": True,
                "msg": f"{host}: {unreached(error)}. Run cleanup.yml later if the run left anything.",
            }

    def act(self, task_vars: dict[str, object]) -> dict[str, t.Any]:
        """Run the module."""
        return dict(self._execute_module(task_vars=task_vars))


class ProgressAction(ansible_compat.QuotedAsyncPython, ReachingAction):
    """Base of action plugins that follow the module of their own name; a subclass names its phase."""

    phase = ""
    runs_in_check_mode = False
    """Whether the module has something to say in check mode; the others are skipped there."""
    takes_lease_back = False
    """Whether it runs even where the lease was taken away (by M(warren.load.run_lock), for good)."""
    deadline_moves = False
    """Whether the deadline is for a standstill: it begins again as long as the phase gets on."""

    def act(self, task_vars: dict[str, object]) -> dict[str, t.Any]:
        """Start the module, follow it, return its result; what goes wrong on the way is one sentence in ``msg``."""
        return self.follow(self._task.action, self._task.args, task_vars)

    def follow(self, module: str, arguments: dict[str, t.Any], task_vars: dict[str, object]) -> dict[str, t.Any]:
        """The same for another module than the task's."""
        self._module, self._arguments = module, arguments
        if self._task.check_mode:
            if self.runs_in_check_mode:
                return super().act(task_vars)
            return {"changed": False, "skipped": True, "msg": f"Check mode: {self.phase} is not run."}
        work_dir = str(self._arguments.get("work_dir") or "")
        if not work_dir:
            # Nowhere to look at: the module says what it thinks of that.
            return super().act(task_vars)
        try:
            if work_dir.startswith("~"):
                work_dir = self._remote_expand_user(work_dir)
            with signals_raise():
                return self._follow(work_dir, task_vars)
        except Ended:
            self._let_go(work_dir)
            raise
        except AnsibleConnectionFailure as error:
            return self._failure(unreached(error))

    def polled(self, status: dict[str, object]) -> None:
        """Called with the engine's status after each poll of a module that still runs."""

    def _follow(self, work_dir: str, task_vars: dict[str, object]) -> dict[str, object]:
        limit = _seconds(self._arguments.get("deadline")) + GRACE
        if job := self._arguments.get("job"):
            return self._end(work_dir, str(job), limit, playbook_pid())
        quote = self._connection._shell.quote
        # The phase before left its status, and the engine wants to find a lease.
        status, lease = quote(work_dir + "/status.json"), quote(work_dir + "/lease")
        old = f"{status} {lease}" if self.takes_lease_back else status
        playbook = playbook_pid()
        owner = quote(lease_text(playbook))
        # A lease in somebody else's folder may be a link to a file of ours. On a full disk it stays empty, and its age
        # alone counts.
        prepared = self._low_level_execute_command(
            f"umask 077; mkdir -p {quote(work_dir)} || exit 1; "
            f"test -O {quote(work_dir)} || {{ echo it belongs to another user; exit 1; }}; "
            f"rm -f {old} && touch {lease} && {{ printf %s {owner} >{lease}; }} 2>/dev/null || "
            f"test -f {lease} || exit 1; "
            f"mkdir -p {JOBS} 2>/dev/null && test -w {JOBS} && echo {_MARK} || :"
        )
        if prepared.get("rc"):
            reason = (prepared.get("stderr") or prepared.get("stdout") or "").strip().splitlines()
            return self._failure(
                f"the folder {work_dir} cannot be written ({reason[-1] if reason else 'no reason given'})"
            )
        if _MARK not in str(prepared.get("stdout")):  # a home need not be writable
            self._connection._shell.set_option("async_dir", work_dir)
        self._task.async_val = int(LONGEST if self.deadline_moves else limit)
        try:
            started = self._execute_module(self._module, dict(self._arguments), task_vars=task_vars, wrap_async=True)
        finally:
            self._task.async_val = 0
        results_file = started.get("results_file")
        if started.get("failed") or not results_file:
            return dict(started)
        return self._end(work_dir, str(results_file), limit, playbook)

    def _end(self, work_dir: str, results_file: str, limit: float, playbook: int) -> dict[str, object]:
        """Wait for a module that runs; its result, or ``job`` where it goes on without this action."""
        with contextlib.closing(_Progress(self.phase)) as progress:
            result = self._wait(work_dir, results_file, limit, playbook, progress)
        if "job" in result:
            return result
        self._discard(results_file)
        for internal in ("ansible_job_id", "started", "finished", "results_file"):
            result.pop(internal, None)
        return result

    def _wait(
        self, work_dir: str, results_file: str, limit: float, playbook: int, progress: _Progress
    ) -> dict[str, object]:
        """Poll until there is a result, or reason to give up."""
        shell = self._connection._shell
        begun = moved = answered = time.monotonic()
        gone_since: float | None = None
        pid: int | None = None
        pause = FIRST_POLL
        here = getattr(self._connection, "transport", "") == "local"
        text = ""
        while True:
            time.sleep(pause)
            if os.getppid() != playbook:
                raise Ended
            pause = min(longest_pause(time.monotonic() - begun, here=here), pause * 1.5)
            poll = self._look(poll_command(shell.quote, work_dir, results_file, pid))
            now = time.monotonic()
            if poll is None:
                if now - answered > LONELY:
                    return self._failure(
                        f"the host has not answered for {LONELY:.0f} s; the load engine on that host stops by itself "
                        "within 30 s"
                    )
                continue
            answered = now
            before, text = text, masked(untrusted.line(str(poll.status.get("text") or text)))
            if self.deadline_moves and text != before:
                moved = now
            if isinstance(engine_pid := poll.status.get("pid"), int):
                pid = engine_pid
            if poll.result is not None:
                progress.close(text)
                return self._result(poll)
            progress.update(text, poll.status)
            self.polled(poll.status)
            ask_after = self._arguments.get("ask_after")
            if ask_after and poll.status.get("done") == 0 and now - begun >= float(ask_after):
                return {"changed": False, "job": results_file}
            gone_since = (gone_since or now) if poll.alive is False else None
            if gone_since is not None and now - gone_since > GONE:
                return self._failure(f"its process ({pid}) is gone and left no result")
            if not poll.raw and not poll.status and now - begun > START:
                return self._failure(
                    f"it has reported nothing for {START:.0f} s, and {results_file} does not exist: free up space on "
                    "the host's disk, or set warren_load_state_dir to another folder"
                )
            if now - moved > limit + GRACE:
                since = "its last progress" if moved > begun else "its start"
                return self._failure(f"there is no result {limit + GRACE:.0f} s after {since}")

    def _let_go(self, work_dir: str) -> None:
        """Take the lease away, as lock.py does: an engine that only starts must not miss that there was one."""
        lease = work_dir + "/lease"
        quote = self._connection._shell.quote
        try:
            self._low_level_execute_command(f"ln -sfn {quote(lease + '.taken/nowhere')} {quote(lease)}")
        except AnsibleConnectionFailure:
            pass

    def _discard(self, results_file: str) -> None:
        try:
            self._low_level_execute_command(f"rm -f {self._connection._shell.quote(results_file)}")
        except AnsibleConnectionFailure:
            pass

    def _look(self, command: str) -> Poll | None:
        try:
            done = self._low_level_execute_command(command)
        except AnsibleConnectionFailure:
            return None
        return parse_poll(str(done.get("stdout") or ""))

    def _result(self, poll: Poll) -> dict[str, object]:
        """The module's result as if it had been run directly; what the wrapper says in its place is a sentence."""
        found = poll.result or {}
        if found.get("failed") and "data" in found and "Traceback" in str(found.get("msg")):
            # The wrapper could not read the module's output: the module was killed, or died before it could say why.
            said = str(found.get("stderr") or "").strip().splitlines()
            return self._failure(f"its process ended ({said[-1][:200] if said else 'apparently killed'})")
        if found.get("failed") and found.get("msg") == "Timeout exceeded":
            return self._failure(f"it was killed {GRACE:.0f} s after its deadline")
        return ansible_compat.module_result(self, poll.raw, found)

    def _failure(self, reason: str) -> dict[str, object]:
        """A failed result: one sentence with what is left of the phase, and the remedy."""
        journal = f"{self._arguments.get('run_dir') or self._arguments['work_dir']}/journal.jsonl"
        return {
            "failed": True,
            "changed": True,
            "msg": f"The phase {self.phase} ended without a result: {reason}; its progress is recorded in {journal}. "
            "Run cleanup.yml to remove any leftovers.",
        }


def _mapping(text: str) -> dict[str, object]:
    try:
        found = json.loads(text)
    except ValueError:
        return {}
    return found if isinstance(found, dict) else {}


def _seconds(value: object) -> float:
    """A deadline as given to the task, which can be a string; the default for what the module will refuse."""
    try:
        seconds = float(str(value))
    except ValueError:
        return DEADLINE
    return seconds if 0 < seconds < 7 * 86400 else DEADLINE
