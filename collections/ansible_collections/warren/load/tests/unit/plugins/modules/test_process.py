# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import base64
import json
import os
import signal
import sys
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils.testing import patch_module_args

from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.modules import _node
from ansible_collections.warren.load.tests.support import panics

CODE = "import time; print('ready', flush=True); time.sleep(60)"
Run = Callable[..., dict[str, Any]]


@pytest.fixture
def run(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Iterator[Run]:
    """Runs the module on one program in a folder of its own; returns what it exits with."""
    own: dict[str, Any] = {
        "name": "node",
        "argv": [sys.executable, "-c", CODE],
        "pid_file": str(tmp_path / "node/pid.json"),
        "log_file": str(tmp_path / "node/log"),
        "ready_pattern": "ready",
    }

    def run(_ansible_check_mode=False, **options: Any) -> dict[str, Any]:
        task = {"call": "_process", "arguments": own | options, "_ansible_check_mode": _ansible_check_mode}
        with patch_module_args(task), pytest.raises(SystemExit):
            _node.main()
        return json.loads(capsys.readouterr().out)

    yield run
    supervision.stop(own["pid_file"], 0.1)


def test_a_second_time_changes_nothing(run: Run) -> None:
    first = run(labels={"dialect": "tasks"})
    assert [first["changed"], first["started"], first["running"]] == [True, True, True]
    second = run()
    assert [second["changed"], second["pid"], second["labels"]] == [False, first["pid"], {"dialect": "tasks"}]
    stopped = run(state="stopped")
    assert [stopped["changed"], stopped["stopped"], stopped["running"]] == [True, True, False]
    assert run(state="stopped")["changed"] is False


def test_what_a_program_needs_comes_with_its_start(run: Run, tmp_path: Path) -> None:
    """Written before it starts, for its user alone, and nowhere but in its own folder."""
    file = tmp_path / "node/program.py"
    argv = [sys.executable, str(file)]
    assert run(argv=argv, files={str(file): base64.b64encode(CODE.encode()).decode()})["started"] is True
    assert file.stat().st_mode & 0o777 == 0o600
    run(state="stopped")
    refused = run(argv=argv, files={str(tmp_path / "else"): ""})
    assert f"{tmp_path}/else is not inside {tmp_path}/node" in refused["msg"]


def test_check_mode_starts_and_stops_nothing(run: Run, tmp_path: Path) -> None:
    assert run(_ansible_check_mode=True)["changed"] is True
    assert not (tmp_path / "node").exists()
    pid = run()["pid"]
    assert run(state="stopped", _ansible_check_mode=True)["changed"] is True
    assert run(state="queried")["pid"] == pid


def test_an_argument_that_changes_with_each_start_causes_no_restart(run: Run) -> None:
    argv = [sys.executable, "-c", CODE]
    pid = run(argv=argv)["pid"]
    assert run(argv=[*argv, "token"], compared_argv=argv, on_change="restart")["pid"] == pid
    other = run(argv=[*argv, "token"], compared_argv=[*argv, "other"], on_change="restart")
    assert other["started"] is True
    assert run(argv=[*argv, "new token"], compared_argv=[*argv, "other"], on_change="restart")["pid"] == other["pid"]


def test_other_arguments_are_refused_kept_or_applied(run: Run) -> None:
    pid = run()["pid"]
    other = [sys.executable, "-c", CODE + "  # other"]
    refused = run(argv=other)
    assert refused["failed"] is True
    assert refused["msg"].startswith("node is already running with different settings")
    assert run(argv=other, on_change="keep")["pid"] == pid
    restarted = run(argv=other, on_change="restart")
    assert [restarted["started"], restarted["stopped"]] == [True, True]
    assert restarted["pid"] != pid


def test_who_was_there_before_a_run_is_no_ones_of_it_for_being_restarted(run: Run) -> None:
    run(labels={"run": "", "manager": "one"})
    other = {"argv": [sys.executable, "-c", CODE + "  # other"], "on_change": "restart"}
    kept = run(**other, labels={"run": "yes", "manager": "two"}, kept_labels=["run", "nothing"])
    assert (kept["started"], kept["labels"]) == (True, {"run": "", "manager": "two"})


def test_secrets_are_in_no_output(run: Run) -> None:
    secret = f"open sesame {uuid.uuid4().hex}"  # a process hands each secret over only once
    failed = run(argv=[sys.executable, "-c", f"exit({secret!r})"], secrets=[secret])
    assert failed["failed"] is True
    # Since core 2.22 a module hands its secrets to the controller, which masks the whole result.
    if secret not in failed.pop("_ansible_new_secrets", []):
        assert "open sesame" not in json.dumps(failed)


def test_a_slip_in_wipe_costs_nothing(run: Run, tmp_path: Path) -> None:
    (tmp_path / "precious").mkdir()
    failed = run(state="stopped", wipe=[str(tmp_path)])
    assert "is not inside" in failed["msg"]
    assert (tmp_path / "precious").exists()


def test_only_what_has_the_labels_is_stopped(run: Run, tmp_path: Path) -> None:
    wipe = [str(tmp_path / "node/data")]
    pid = run(labels={"run": "", "role": "manager"})["pid"]
    Path(wipe[0]).mkdir()
    left = run(state="stopped", only_labels={"run": "yes"}, wipe=wipe)
    assert [left["changed"], left["running"], left["pid"]] == [False, True, pid]
    assert run(state="stopped", only_labels={"role": "manager"}, wipe=wipe)["stopped"] is True
    assert not Path(wipe[0]).exists()


def test_what_has_the_labels_and_died_is_removed(run: Run, tmp_path: Path) -> None:
    pid = run(labels={"run": "yes"})["pid"]
    os.kill(pid, signal.SIGKILL)
    os.waitpid(pid, 0)
    gone = run(state="stopped", only_labels={"run": "yes"}, wipe=[str(tmp_path / "node/log")])
    assert [gone["changed"], gone["stopped"]] == [True, False]
    assert [path.name for path in (tmp_path / "node").iterdir()] == [state_folder.MARKER]


def test_a_start_that_is_confirmed_later_needs_no_sign(run: Run) -> None:
    started = run(ready_pattern="other words", ready_timeout=0.1, _confirmed_later=True)
    assert started["running"]
    assert "ready_seconds" not in started


def test_a_node_that_is_given_up_is_stopped_and_quoted(run: Run) -> None:
    assert "ready_seconds" in run(_confirmed_later=True)
    assert run(state="stopped", _failure="It has not joined.")["msg"] == "It has not joined. Its log says: ready."
    assert not run(state="queried")["running"]


def test_a_crash_is_quoted_by_its_first_line(run: Run) -> None:
    crashed = run(argv=["sh", "-c", "echo panic: nil; echo main.go:38; exit 2"], _confirmed_later=True)
    assert crashed["msg"].endswith("Its log says: panic: nil.")


@pytest.mark.parametrize(
    ("log", "times", "attempts", "known", "runs"),
    [
        (panics.KNOWN, 2, 3, 2, True),
        (panics.KNOWN, 3, 3, 3, False),
        (panics.OTHER, 1, 1, 0, False),
        ("no", 1, 1, 0, False),
    ],
    ids=["known", "always", "other", "fatal"],
)
def test_only_the_known_panic_is_retried(
    run: Run, tmp_path: Path, *, log: str, times: int, attempts: int, known: int, runs: bool
) -> None:
    result = run(
        argv=[*panics.crashing(tmp_path / "starts", times, log), sys.executable, "-c", CODE, "init"], _panic_retries=2
    )
    assert result["_starts"] == {"attempts": attempts, "known_panics": known}
    assert (bool(result.get("_crash")), (tmp_path / "node/pid.json").exists()) == (not runs, runs)


def test_a_hybrid_node_that_got_no_token_is_retried(run: Run, tmp_path: Path) -> None:
    exiting = panics.crashing(tmp_path / "starts", 1, f"Error: {panics.NO_TOKEN}\n", code=1)
    result = run(argv=[*exiting, sys.executable, "-c", CODE, "init"], _panic_retries=2)
    assert (result["_starts"], result["running"]) == ({"attempts": 2, "known_panics": 1}, True)


@pytest.mark.parametrize(("times", "known"), [(2, 2), (3, 0)])
def test_an_exit_in_other_words_is_known_once_a_retry_succeeds(
    run: Run, tmp_path: Path, times: int, known: int
) -> None:
    exiting = panics.crashing(tmp_path / "starts", times, f"{panics.FOLLOWS}Error: no pass yet\n", code=1)
    result = run(argv=[*exiting, sys.executable, "-c", CODE, "init"], ready_pattern="ready", _panic_retries=2)
    assert result["_starts"] == {"attempts": 3, "known_panics": known}


def test_a_port_in_use_is_no_crash(run: Run) -> None:
    assert run(argv=["echo", "Error: bind: address already in use"], ready_pattern="never")["_crash"] is None


def test_a_command_prepares_the_wiped_directories_and_may_fail(run: Run, tmp_path: Path) -> None:
    home = str(tmp_path / "node/home")
    assert run(directories=[home], wipe=[home], _before=["sh", "-c", 'touch "$0/made"; exit 1', home])["started"]
    assert Path(home, "made").exists()
