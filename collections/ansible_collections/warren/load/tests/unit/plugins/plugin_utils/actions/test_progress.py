# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import re
import shlex
import signal
import subprocess
import time
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.template import Templar

from ansible_collections.warren.load.plugins.module_utils.generator.engine.status import Status
from ansible_collections.warren.load.plugins.plugin_utils.actions import polling, progress, progress_display
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import (
    ProgressAction,
    parse_poll,
    poll_command,
)
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress_display import Lines


class Clock:
    def __init__(self):
        self.now = 0.0

    def __call__(self):
        return self.now


def test_a_log_gets_a_line_every_15_to_60_s_and_one_at_the_end():
    shown: list[str] = []
    clock = Clock()
    lines = Lines("create", shown.append, clock)
    for second in range(300):
        clock.now = float(second)
        lines.update(f"{second} of 300 services created")
    lines.update("300 of 300 services created", last=True)
    lines.update("300 of 300 services created", last=True)
    counts = (1, 16, 31, 47, 71, 107, 161, 221, 281, 300)
    assert shown == [f"create     {count} of 300 services created" for count in counts]


def test_a_long_name_is_followed_by_a_space():
    shown: list[str] = []
    Lines("audit_writes", shown.append).update("10 creates checked", last=True)
    assert shown == ["audit_writes 10 creates checked"]


def test_a_standstill_is_reported():
    shown: list[str] = []
    clock = Clock()
    lines = Lines("await", shown.append, clock)
    lines.update("")
    for second in range(800):
        clock.now = float(second)
        lines.update("120 of 150 containers run")
    line = "await      120 of 150 containers run"
    lines.update("120 of 150 containers run", last=True)
    assert shown == [line, *(f"await      no change for {minutes}:00" for minutes in (1, 2, 4, 8, 12))]


def test_a_step_that_many_tasks_follow_repeats_nothing(monkeypatch, capfd):
    clock, shown = Clock(), None
    monkeypatch.setattr(progress_display, "time", SimpleNamespace(monotonic=clock))
    for _task in range(5):
        step = progress_display.StepProgress("await", shown)
        for _second in range(15):
            clock.now += 1
            step.update("0 of 200", {})
        step.close()
        shown = json.loads(json.dumps(step.shown))
    assert capfd.readouterr().out.splitlines() == ["await      0 of 200", "await      no change for 1:00"]


def shell(command):
    done = subprocess.run(["/bin/sh", "-c", command], capture_output=True, text=True, check=False)
    return {"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr}


@pytest.fixture(autouse=True)
def _quick_polls(monkeypatch):
    monkeypatch.setattr(polling, "POLL", 0.005)


def poll_by_shell(work_dir, results_file, pid):
    return parse_poll(shell(poll_command(shlex.quote, work_dir, results_file, pid))["stdout"])


@pytest.mark.parametrize("poll", [poll_by_shell, polling.poll_here])
def test_a_poll_reads_both_files_and_renews_the_lease(tmp_path, poll):
    work = tmp_path / "a folder; with 'quotes'"
    work.mkdir()
    result_file = tmp_path / "j1.2"
    first = poll(str(work), str(result_file), None)
    assert (first.status, first.result, first.raw, first.alive) == ({}, None, "", None)
    assert (work / "lease").exists()
    os.utime(work / "lease", (1, 1))
    (work / "status.json").write_text('{"text": "31 of 50", "pid": 4711}\n')
    result_file.touch()
    second = poll(str(work), str(result_file), None)
    assert second.status["text"] == "31 of 50"
    assert second.result is None
    assert (work / "lease").stat().st_mtime > 1
    result_file.write_text(json.dumps({"changed": True, "text": "--warren.load--\n--warren.load--"}))
    assert poll(str(work), str(result_file), None).result["changed"]


@pytest.mark.parametrize(("patient", "asked", "sleeps"), [(False, False, 5), (True, False, 15), (True, True, 0)])
def test_a_poll_of_a_host_waits_longer_until_the_module_asks_for_something(tmp_path, patient, asked, sleeps):
    status = Status(tmp_path, "await")
    status.update(1, 2, "containers", "1 of 2")
    if asked:
        status.request_capture("containers", 10)
    command = poll_command(shlex.quote, str(tmp_path), "/x", None, patient=patient)
    assert shell(f"sleep() {{ echo >&3; }}; exec 3>&2; {command}")["stderr"] == "\n" * sleeps
    status.update(2, 2, "containers", "2 of 2", now=True)
    assert sorted(os.listdir(tmp_path)) == ["lease", "status.json"]


@pytest.mark.parametrize("poll", [poll_by_shell, polling.poll_here])
def test_a_poll_tells_whether_the_process_is_there(tmp_path, poll):
    assert poll(str(tmp_path), "/x", os.getpid()).alive is True
    gone = subprocess.Popen(["true"])
    gone.wait()
    assert poll(str(tmp_path), "/x", gone.pid).alive is False


@pytest.mark.parametrize("poll", [poll_by_shell, polling.poll_here])
def test_a_poll_does_not_renew_a_lease_that_was_revoked(tmp_path, poll):
    (tmp_path / "lease").symlink_to(tmp_path / "lease.taken/nowhere")
    poll(str(tmp_path), "/x", None)
    assert not (tmp_path / "lease").exists()


def test_a_local_poll_ends_when_the_result_comes(tmp_path, monkeypatch):
    sleeps = []
    monkeypatch.setattr("time.sleep", lambda _seconds: sleeps.append((tmp_path / "job").write_text('{"changed": 1}')))
    assert polling.poll_here(str(tmp_path), str(tmp_path / "job"), None).result == {"changed": 1}
    assert len(sleeps) == 1


@pytest.mark.parametrize(
    ("transport", "become", "work_dir", "commands"),
    [("local", None, "/w", 0), ("local", "sudo", "/w", 1), ("local", None, "w", 1), ("ssh", None, "/w", 1)],
)
def test_only_our_own_module_is_polled_without_a_command(screen, monkeypatch, transport, become, work_dir, commands):
    monkeypatch.setattr(progress, "poll_here", lambda *_job: parse_poll(seen(result='{"changed": true}')))
    action = Action([seen(result='{"changed": true}')], args={"work_dir": work_dir})
    action._connection.transport, action._connection.become = transport, become
    assert action.run()["changed"]
    assert sum(command.startswith("touch") for command in action.commands) == commands


@pytest.mark.parametrize("text", ["", "Connection closed", "{}\n--warren.load--\n{}"])
def test_a_poll_that_was_cut_off_is_none(text):
    assert parse_poll(text) is None


class Action(ProgressAction):
    """The action with a host that is played: a list of what each poll sees, after the start."""

    phase = "create"
    _templar, _loader = Templar(), None

    def __init__(self, polls, *, check=False, args=None):
        quote = type("Shell", (), {"quote": staticmethod(shlex.quote)})()
        self._connection = type("Connection", (), {"_shell": quote, "transport": "ssh"})()
        self._task = type(
            "Task",
            (),
            {
                "action": "warren.load.create",
                "check_mode": check,
                "args": args or {"work_dir": "/w", "deadline": "10"},
                "async_val": 0,
            },
        )()
        self.polls = list(polls)
        self.commands = []
        self.limits = []

    def _execute_module(self, module_name=None, module_args=None, task_vars=None):
        if job := (module_args or {}).get("_job"):
            self.limits.append(job["seconds"])
            return {"results_file": "/jobs/j1.2", "pid": 6}
        return {"changed": False, "ran": "directly"}

    def _low_level_execute_command(self, command):
        self.commands.append(command)
        if not command.startswith("touch"):
            return {"rc": 0, "stdout": "", "stderr": ""}
        found = self.polls.pop(0) if len(self.polls) > 1 else self.polls[0]
        if isinstance(found, Exception):
            raise found
        return {"rc": 0, "stdout": found}

    def _parse_returned_data(self, res, profile):
        return json.loads(res["stdout"])


def seen(status="", result="", alive="unknown"):
    return f"{status}\n--warren.load--\n{result}\n--warren.load--\n{alive}\n"


@pytest.fixture
def screen(monkeypatch):
    """Time that passes only by sleeping, and the lines that were shown."""
    shown: list[str] = []
    clock = Clock()
    monkeypatch.setattr("time.monotonic", clock)
    monkeypatch.setattr("time.sleep", lambda seconds: setattr(clock, "now", clock.now + seconds))
    monkeypatch.setattr("ansible.plugins.action.ActionBase.run", lambda *args: {})
    display = type("Display", (), {"display": staticmethod(shown.append)})
    monkeypatch.setattr(progress_display, "Display", display)
    return shown


def test_the_result_is_the_module_s_and_nothing_is_left(screen):
    action = Action(
        [
            seen('{"text": "1 of 2 services created"}'),
            seen('{"text": "2 of 2 services created"}', '{"changed": true, "created": 2}'),
        ]
    )
    assert action.run() == {"changed": True, "created": 2}
    assert screen == ["create     2 of 2 services created"]
    assert action.commands[-1] == "rm -f /jobs/j1.2"
    assert action.limits == [70]


@pytest.mark.parametrize(
    ("last", "reason"),
    [
        (seen('{"pid": 7}', "", "no"), "its process (7) is gone and left no result"),
        (seen(alive="no"), "its process (6) is gone and left no result"),
        (seen('{"pid": 7}', "", "yes"), "there is no result 130 s after its start"),
        (
            seen("", '{"_timed_out": true}'),
            "it was killed 60 s after its deadline",
        ),
        (
            seen("", '{"_crashed": ""}'),
            "its process ended (apparently killed)",
        ),
        (AnsibleConnectionFailure("gone"), "the host has not answered for 60 s"),
        ("garbage", "the host has not answered for 60 s"),
    ],
)
def test_what_goes_wrong_is_one_sentence(screen, last, reason):
    result = Action([last]).run()
    assert result["failed"]
    assert result["msg"].startswith(f"The phase create ended without a result: {reason}")
    sentence, command = result["msg"].splitlines()
    assert "/w/journal.jsonl" in sentence
    assert "cleanup" in command


def test_the_time_left_does_not_count_the_warm_up(screen):
    counts = [0] * 20 + list(range(1, 30))
    status = {"total": 100, "unit": "calls"}
    polls = [seen(json.dumps({"text": f"{done} calls", "done": done, **status})) for done in counts]
    Action([*polls, seen("", '{"changed": true}')]).run()
    done, minutes, seconds = map(int, re.findall(r"\d+", screen[2]))
    assert screen[2].endswith(" left")
    assert 60 * minutes + seconds == pytest.approx(100 - done, abs=1)  # one call a second


@pytest.mark.parametrize("unit", ["containers", "steps", "records", "rollouts"])
def test_a_wait_for_warren_shows_no_time_left(screen, unit):
    polls = [seen(json.dumps({"text": f"{done} done", "done": done, "total": 100, "unit": unit})) for done in range(50)]
    Action([*polls, seen("", '{"changed": true}')]).run()
    assert len(screen) > 2
    assert not any(line.endswith(" left") for line in screen)


def test_a_host_that_is_away_for_a_while_does_no_harm(screen):
    away = AnsibleConnectionFailure("away")
    assert Action([seen(""), *[away] * 50, seen("", '{"changed": true}')]).run() == {"changed": True}


def test_a_module_that_fails_says_so_itself(screen):
    assert Action([seen("", '{"failed": true, "msg": "no leader"}')]).run() == {"failed": True, "msg": "no leader"}


@pytest.mark.parametrize("kind", ["object", "unknown"])
def test_ansible_may_read_results_in_other_ways(screen, kind, monkeypatch):
    action = Action([seen("", '{"changed": true, "_ansible_verbose": 1}')])

    class Parsed:
        if kind == "object":

            def as_result_dict(self, *, for_round_trip):
                return {"changed": for_round_trip}

    monkeypatch.setattr(action, "_parse_returned_data", lambda res, profile: Parsed())
    assert action.run() == {"changed": True}


def test_a_module_is_not_killed_for_the_time_in_which_it_reads_a_long_journal(screen):
    action = Action([*[seen('{"text": "reading the journal"}')] * 400, seen(result='{"changed": true}')])
    action.reading_seconds = 400
    assert action.run() == {"changed": True}
    assert action.limits == [470]


def test_a_step_of_more_than_a_week_keeps_its_deadline(screen):
    action = Action([seen(result='{"changed": true}')], args={"work_dir": "/w", "deadline": 30 * 86400})
    action.run()
    assert action.limits == [30 * 86400 + 60]


def test_check_mode_runs_nothing():
    with pytest.raises(AnsibleError, match="does not support check mode"):
        Action([""], check=True).run()
    action = Action([""], check=True)
    action.runs_in_check_mode, action._connection._shell.tmpdir = True, "/tmp"
    assert action.run() == {"changed": False, "ran": "directly"}


def test_without_a_work_dir_the_module_itself_complains(screen):
    assert Action([""], args={"deadline": 3}).run() == {"changed": False, "ran": "directly"}


@pytest.mark.parametrize("how", ["SIGINT", "SIGTERM", "killed"])
def test_when_ansible_playbook_ends_the_engine_loses_its_lease(screen, monkeypatch, how):
    action = Action([seen('{"pid": 7}', "", "yes")])

    def pause(seconds):
        if how == "killed":
            monkeypatch.setattr("os.getppid", lambda: -1)  # 1 may be the one that there is
        else:
            signal.raise_signal(getattr(signal, how))

    monkeypatch.setattr("time.sleep", pause)
    before = signal.getsignal(signal.SIGTERM)
    with pytest.raises(progress.Ended):
        action.run()
    assert action.commands[-1] == "ln -sfn /w/lease.taken/nowhere /w/lease"
    assert signal.getsignal(signal.SIGTERM) is before


def test_a_host_that_cannot_be_reached_is_a_failure(screen, monkeypatch):
    def unreached(*_arguments, **_options):
        raise AnsibleConnectionFailure("no route to\nhost.")

    action = Action([""])
    monkeypatch.setattr(action, "_execute_module", unreached)
    result = action.run()
    assert result["failed"]
    assert "the host cannot be reached (no route to host); its progress is recorded" in result["msg"]

    plain = progress.ReachingAction.__new__(progress.ReachingAction)
    monkeypatch.setattr(plain, "_execute_module", unreached)
    plain._templar = plain._loader = None
    result = plain.run(task_vars={"inventory_hostname": "generator-1"})
    assert result["failed"]
    assert result["msg"].startswith("generator-1: the host cannot be reached (no route to host).")


def test_a_module_that_must_stop_loses_its_lease_and_is_not_awaited_for_long(screen):
    action = Action([seen("")], args={"work_dir": "/w", "deadline": 3000})
    action.must_stop = lambda *, is_silent: is_silent
    assert "it has no result 45 s after it was told to stop" in action.run()["msg"]
    assert "ln -sfn /w/lease.taken/nowhere /w/lease" in action.commands


def test_a_work_folder_in_the_home_is_expanded_before_it_is_quoted(screen):
    action = Action([seen("", '{"changed": true}')], args={"work_dir": "~/work"})
    action._remote_expand_user = lambda path: path.replace("~", "/home/load")
    assert action.run() == {"changed": True}
    assert action.commands[0].startswith("touch /home/load/work/lease ")


@pytest.mark.parametrize("reply", [{"failed": True, "msg": "no Python", "results_file": "/jobs/j1.2"}, {"rc": 0}])
def test_a_module_that_did_not_start_in_the_background_is_not_polled(screen, reply):
    action = Action([AssertionError("polled")])
    action._execute_module = lambda *_arguments, **_options: reply
    assert action.run() == reply


def test_a_request_for_a_profile_is_relayed_once_and_the_module_keeps_running(screen):
    request = {"reason": "calls", "number": 1}
    asking = seen(json.dumps({"text": "1 of 2", "capture": request}))
    first = Action([asking])
    first.relays_captures = True
    early = first.run()
    assert (early["job"], early["capture"], early["_shown"]["text"]) == ("/jobs/j1.2", request, "1 of 2")
    assert "rm -f /jobs/j1.2" not in first.commands

    second = Action([asking, seen("", '{"created": 2}')], args={"work_dir": "/w", **early})
    second.relays_captures = True
    assert second.run() == {"created": 2}
    assert second.limits == []  # no second module was started
    assert [command.split()[0] for command in second.commands] == ["touch", "touch", "rm"]


@pytest.mark.parametrize(("done", "job"), [(0, "/jobs/j1.2"), (1, None)])
def test_a_task_returns_early_only_if_nothing_is_done_in_time(screen, done, job):
    polls = [seen(json.dumps({"done": done}))] * 20
    action = Action([*polls, seen("", '{"changed": true}')], args={"work_dir": "/w", "ask_after": "10"})
    assert action.run().get("job") == job
    assert time.monotonic() == pytest.approx(10 if job else 19, abs=1)


def unreachable_for(action, prefix):
    """Make the host unreachable for the commands that start with ``prefix``."""
    execute = action._low_level_execute_command

    def execute_or_fail(command):
        reply = execute(command)
        if command.startswith(prefix):
            raise AnsibleConnectionFailure("gone")
        return reply

    action._low_level_execute_command = execute_or_fail


def test_a_result_survives_a_connection_that_is_lost_just_afterwards(screen):
    action = Action([seen("", '{"created": 2}')])
    unreachable_for(action, "rm ")
    assert action.run() == {"created": 2}
    assert action.commands[-1] == "rm -f /jobs/j1.2"


def test_an_interrupted_task_ends_even_if_the_lease_cannot_be_revoked(screen, monkeypatch):
    action = Action([seen("")])
    unreachable_for(action, "ln ")
    monkeypatch.setattr("time.sleep", lambda _seconds: signal.raise_signal(signal.SIGINT))
    with pytest.raises(progress.Ended):
        action.run()
    assert action.commands[-1].startswith("ln ")
