# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The quiet output knows who speaks for itself."""

from __future__ import annotations

import contextlib
import io
import logging
import re
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleUndefinedVariable
from ansible.executor.stats import AggregateStats
from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.callback import quiet
from ansible_collections.warren.load.plugins.callback.quiet import ACTIONS_WITH_PROGRESS
from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets
from ansible_collections.warren.load.plugins.plugin_utils.actions.folded_output import folded_stats

ACTIONS = Path(__file__).resolve().parents[4] / "plugins/action"


@pytest.fixture(autouse=True)
def unfiltered_afterwards(monkeypatch):
    monkeypatch.setattr(sys, "stdout", sys.stdout)
    monkeypatch.setattr(sys, "stderr", sys.stderr)
    monkeypatch.setattr(logging.getLogger("ansible"), "filters", [])


def test_what_bypasses_the_callback_is_filtered_too(caplog):
    secret = "first-line-4711\nsecond-line-0815"
    with contextlib.redirect_stdout(io.StringIO()) as out, contextlib.redirect_stderr(io.StringIO()) as err:
        quiet.CallbackModule()._secrets._secrets = Secrets({secret})
        Display().display("\x1b[0;31mred\x1b[0m")
        Display().display("\x1b[2Jcleared")
        Display().display("[WARNING]: Host 'a' is using the discovered Python interpreter at x", stderr=True)
        Display().display("\n".join(f"\x1b[0;31m{line}\x1b[0m" for line in f"key {secret}".split("\n")), stderr=True)
        logging.getLogger("ansible").error("key %s", secret)
    assert out.getvalue() == "\x1b[0;31mred\x1b[0m\ncleared\n"
    assert err.getvalue() == "key (removed)\n"
    assert caplog.messages == ["key (removed)"]
    assert "display" not in vars(Display())


def test_what_shows_progress_needs_no_sign_of_life() -> None:
    progressing = {path.stem for path in ACTIONS.glob("*.py") if re.search(r"\(ProgressAction\)", path.read_text())}
    assert progressing
    assert {f"warren.load.{name}" for name in progressing - {"_phase"}} <= set(ACTIONS_WITH_PROGRESS)


class Clock:
    """Time, and the alarm that is set in it."""

    SIGALRM, SIG_DFL, ITIMER_REAL = 14, 0, 0

    def __init__(self) -> None:
        self.now = 1000.0
        self.rings = 0.0

    def monotonic(self) -> float:
        return self.now

    def signal(self, *_handler: object) -> None:
        """The test itself rings."""

    def setitimer(self, _which: int, seconds: float) -> None:
        self.rings = self.now + seconds

    def getitimer(self, _which: int) -> tuple[float, float]:
        return max(self.rings - self.now, 0.0), 0.0


def test_a_waiting_task_is_named_less_and_less_often(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    clock = Clock()
    monkeypatch.setattr(quiet, "signal", clock)
    monkeypatch.setattr(quiet, "time", clock)
    shown = quiet.CallbackModule()

    def begin(name: str) -> None:
        task = SimpleNamespace(action="ansible.builtin.command", _uuid=name, get_name=lambda: name)
        shown.v2_runner_on_start(SimpleNamespace(name="node"), task)

    def wait(until: float) -> None:
        while clock.rings <= until:
            clock.now = clock.rings
            shown._on_alarm()
        clock.now = until

    begin("Install")
    wait(1070)
    begin("Copy")
    wait(1185)
    assert [" ".join(line.split()) for line in capfd.readouterr().out.splitlines()] == [
        "10 s node: Install",
        "60 s still running",
        "10 s node: Copy",
        "120 s still running: Install",
        "60 s still running: Copy",
    ]


@pytest.mark.parametrize(("check_mode", "words"), [(True, ["would"]), (False, ["changed", "changed"])])
def test_a_dry_run_names_each_change_once(capfd, check_mode, words):
    shown = quiet.CallbackModule()
    shown.host_label, shown._collect_secrets, shown._handle_warnings_and_exception = (
        Mock(return_value="node"),
        Mock(),
        Mock(),
    )
    task = Mock(action="ansible.builtin.copy", check_mode=check_mode, get_name=lambda: "Install")
    for _again in range(2):
        shown.v2_runner_on_ok(Mock(task=task, result={"changed": True}))
    assert [line.split()[0] for line in capfd.readouterr().out.splitlines()] == words


def test_a_line_reaches_a_log_at_once(tmp_path: Path) -> None:
    with (tmp_path / "log").open("w") as log, contextlib.redirect_stdout(log):
        quiet.CallbackModule()
        Display().display("await      1 of 2")
        assert (tmp_path / "log").read_text() == "await      1 of 2\n"


@pytest.fixture
def callback():
    shown = quiet.CallbackModule()
    shown.host_label = lambda result: result.label
    shown._collect_secrets = shown._handle_warnings_and_exception = Mock()
    return shown


def test_two_hosts_share_the_line_of_a_change(callback, capfd):
    callback._count_play_hosts = lambda: 2
    task = Mock(action="ansible.builtin.copy", check_mode=False, get_name=lambda: "Install")
    for host in "ba":
        callback.v2_runner_on_ok(Mock(task=task, label=host, result={"changed": True}))
    callback.v2_playbook_on_play_start(None)
    assert capfd.readouterr().out == "changed   a, b: Install\n"


@pytest.mark.parametrize(("summarised", "reason"), [(True, ""), (False, "  too slow\n")])
def test_the_reason_is_not_repeated_after_a_summary(callback, capfd, summarised, reason):
    task = Mock(loop=None, get_name=lambda: "Check")
    callback.v2_runner_on_failed(Mock(task=task, label="a", result={"msg": "too slow", "_summarised": summarised}))
    assert capfd.readouterr().out == f"FAILED    a: Check\n{reason}"


def test_the_recap_omits_hosts_that_took_no_part():
    stats = AggregateStats()
    for counter in ("ok", "dark", "failures", "skipped"):
        stats.increment(counter, counter)
    assert list(folded_stats(stats).processed) == ["ok", "dark", "failures"]


def play_with(variables):
    return Mock(strategy="linear", get_variable_manager=lambda: Mock(get_vars=variables), get_loader=lambda: None)


def task_result(data, host="node", **keywords):
    defaults = {"loop": None, "delegate_to": None, "check_mode": False, "ignore_unreachable": False, "tags": []}
    task = Mock(action="ansible.builtin.command", args={}, get_name=lambda: "Start", **defaults | keywords)
    host = SimpleNamespace(name=host, get_name=lambda name=host: name)
    return Mock(task=task, host=host, result=data, warnings=[], deprecations=[], exception=None)


@pytest.fixture
def in_play(monkeypatch):
    """Return a function that makes a callback, in a play that has a secret."""

    def start(verbosity=0, hosts=("node",)):
        monkeypatch.setattr(Display(), "verbosity", verbosity)
        shown = quiet.CallbackModule()
        shown.get_option = {"display_ok_hosts": True, "display_included_hosts": True, "result_format": "json"}.get
        shown._play = play_with(lambda **_scope: {"ansible_play_hosts": hosts, "vault_password": "mauve-4711-heron"})
        return shown

    return start


def test_only_the_most_common_reasons_for_a_failure_are_shown(in_play, capfd):
    reasons = dict(zip("abcdefgh", ["disk", "memory", "port", "clock", "user", "key", "route", "route"], strict=True))
    shown = in_play(hosts=list(reasons))
    for host, reason in reasons.items():
        shown.v2_runner_on_failed(task_result({"msg": reason}, host))
    shown.v2_playbook_on_play_start(None)
    lines = capfd.readouterr().out.splitlines()
    assert [line.strip() for line in lines[1:-2:2]] == ["route", "disk", "memory", "port", "clock"]
    assert lines[-2:] == ["FAILED    e, f: Start", "  for other reasons, which -v shows"]


def test_changes_are_printed_before_a_handler_starts(in_play, capfd):
    shown = in_play(hosts=["a", "b"])
    shown.v2_runner_on_ok(task_result({"changed": True}, "a"))
    assert capfd.readouterr().out == ""
    handler = task_result({"failed": True}, loop=["first"])
    handler.task.get_name = lambda: "Restart"
    shown.v2_playbook_on_handler_task_start(handler.task)
    assert capfd.readouterr().out == "changed   a: Start\n"
    shown.v2_runner_item_on_failed(handler)
    assert "RUNNING HANDLER [Restart]" in capfd.readouterr().out


def test_failures_are_printed_before_the_play_runs_out_of_hosts(in_play, capfd):
    shown = in_play(hosts="abcd")
    for host in "abcd":
        shown.v2_runner_on_failed(task_result({"msg": "no space"}, host))
    shown.v2_playbook_on_no_hosts_remaining()
    assert re.fullmatch(r"FAILED .*: Start\n  no space\n\nNO MORE HOSTS LEFT \*+\n", capfd.readouterr().out)


def test_a_failure_is_shown_and_masked_if_the_variables_cannot_be_read(in_play, capfd):
    def variables(play, **scope):
        if scope:
            raise AnsibleUndefinedVariable("'stage' is undefined")
        return {}

    shown = in_play()
    shown._play = play_with(variables)
    shown.v2_runner_on_failed(task_result({"msg": "refused token=abcdefgh"}))
    assert capfd.readouterr().out == "FAILED    node: Start\n  refused token=(removed)\n"


@pytest.mark.parametrize("verbosity", [0, 1])
def test_includes_and_plays_without_hosts_are_shown_only_with_v(in_play, capfd, verbosity):
    shown = in_play(verbosity)
    shown.v2_playbook_on_include(Mock(_filename="own.yml", _hosts=[SimpleNamespace(name="node")], _vars={}))
    shown.v2_playbook_on_no_hosts_matched()
    expected = ["included: own.yml for node", "skipping: no hosts matched"] if verbosity else []
    assert capfd.readouterr().out.splitlines() == expected


@pytest.mark.parametrize(
    ("event", "line"),
    [
        ("v2_runner_on_unreachable", "fatal: [node]: UNREACHABLE!"),
        ("v2_runner_item_on_ok", "ok: [node] => (item=first)"),
        ("v2_runner_retry", "FAILED - RETRYING: [node]: Start (2 retries left)."),
    ],
)
def test_verbose_output_is_ansibles_own_without_secrets(in_play, capfd, event, line):
    outcome = task_result({"msg": "tried mauve-4711-heron", "item": "first", "retries": 3, "attempts": 1})
    outcome.task_name = "Start"
    getattr(in_play(verbosity=3), event)(outcome)
    output = capfd.readouterr().out
    assert line in output
    assert "tried (removed)" in output


@pytest.mark.parametrize(("verbosity", "action"), [(0, "ansible.builtin.debug"), (3, "ansible.builtin.command")])
def test_secrets_are_masked_in_the_first_result_that_is_shown(in_play, capfd, verbosity, action):
    outcome = task_result({"msg": "tried mauve-4711-heron"})
    outcome.task.action = action
    in_play(verbosity).v2_runner_on_ok(outcome)
    output = capfd.readouterr().out
    assert "tried (removed)" in output
    assert "mauve-4711-heron" not in output


def test_an_ignored_failure_is_not_shown(in_play, capfd):
    shown = in_play()
    shown.v2_runner_on_failed(task_result({"msg": "never mind"}), ignore_errors=True)
    shown.v2_playbook_on_play_start(None)
    assert capfd.readouterr().out == ""


@pytest.mark.parametrize(
    ("tags", "stack", "shows_log"), [(["bring_up"], ["panic"], False), (["bring_up"], [], True), ([], ["panic"], True)]
)
def test_the_log_of_a_crash_is_left_out_if_its_stack_is_printed_later(in_play, capfd, tags, stack, shows_log):
    failure = {"msg": "It crashed.", "log_tail": "last words", "_crash": {"stack": stack}}
    in_play().v2_runner_on_failed(task_result(failure, tags=tags))
    output = capfd.readouterr().out
    assert output.startswith("FAILED    node: Start\n  It crashed.\n")
    assert ("last words" in output) is shows_log


@pytest.mark.parametrize(
    ("text", "printed"),
    [
        ("said ##[warning]x", "said ## [warning]x"),
        ("said\n \u00a0::NOTICE file=a::x", "said\n \u00a0: :NOTICE file=a::x"),
        ("\r::add-mask::x", ": :add-mask::x"),
        ("#\x1b[0m#\x00[error]x", "## [error]x"),
        ("::1 and ::ffff:10.0.0.1 and [::1]:8080", "::1 and ::ffff:10.0.0.1 and [::1]:8080"),
    ],
)
def test_no_output_is_a_command_for_the_runner_of_github(text, printed):
    with contextlib.redirect_stdout(io.StringIO()) as out, contextlib.redirect_stderr(io.StringIO()) as err:
        quiet.CallbackModule()
        Display().display(text)
        Display().display(text, stderr=True)
    assert out.getvalue() == err.getvalue() == f"{printed}\n"
