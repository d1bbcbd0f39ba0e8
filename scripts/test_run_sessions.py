"""Guards against bugs in run_sessions.py that would hide failing tests."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from pathlib import Path

import clean_environment
import pytest
import run_sessions
from run_sessions import Outcome

from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.tests.support.plays import eventually

JUNIT = """\
<testsuites><testsuite>
<testcase classname="a.test_b" name="test_good"/>
<testcase classname="a.test_b" file="a/test_b.py" name="test_bad">
  <failure message="assert 1 == 2">def test_bad(): ...</failure></testcase>
<testcase classname="a.test_b.TestC" file="a/test_b.py" name="test_broken"><error message="no such fixture"/></testcase>
<testcase classname="a.test_b" name="test_elsewhere"><skipped type="pytest.skip" message="needs macOS"/></testcase>
<testcase classname="a.test_b" name="test_known"><skipped type="pytest.xfail" message="known"/></testcase>
</testsuite></testsuites>
"""


@pytest.fixture(autouse=True)
def logs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(run_sessions, "LOGS", tmp_path)
    return tmp_path


def session(result: str, **more: str) -> dict[str, str]:
    """A session as nox reports it."""
    return {"name": "unit", "result": result, **more}


def test_tests_are_counted_and_named(logs: Path) -> None:
    (logs / "unit.xml").write_text(JUNIT)
    outcome = run_sessions.outcome_of(session("failed"), "log")
    assert str(outcome) == "2 passed, 2 failed, 1 skipped"
    assert outcome.failures == {
        "a/test_b.py::test_bad": "def test_bad(): ...",
        "a/test_b.py::TestC::test_broken": "no such fixture",
    }


def test_a_failure_outside_of_the_tests_is_one(logs: Path) -> None:
    (logs / "unit.xml").write_text(JUNIT.replace("failure", "system-out").replace("error", "system-out"))
    assert run_sessions.outcome_of(session("failed"), "worker crashed").failures == {"unit": "worker crashed"}


@pytest.mark.parametrize("suite", ["<testsuites/>", JUNIT[: JUNIT.index("<testcase")] + "</testsuite></testsuites>"])
def test_a_session_that_ran_no_test_failed(logs: Path, suite: str) -> None:
    (logs / "unit.xml").write_text(suite)
    assert run_sessions.outcome_of(session("success"), "").failures == {"unit": "no test ran"}


def test_a_session_that_did_not_run_failed() -> None:
    assert run_sessions.outcome_of(session("not run"), "").failures == {"unit": "not run"}


def test_a_skipped_session_did_not_pass() -> None:
    outcome = run_sessions.outcome_of(session("skipped", reason="no older Python"), "")
    assert (outcome.passed, outcome.skips) == (0, [("unit", "no older Python")])


def test_a_skip_that_is_not_listed_fails() -> None:
    outcome = Outcome("unit", skips=[("test_a", "needs macOS 15"), ("test_b", "sshd is not installed")])
    run_sessions.refuse_skips(outcome, run_sessions.patterns("# comment\n\nmacOS\n"))
    assert outcome.skips == [("test_a", "needs macOS 15")]
    assert list(outcome.failures) == ["test_b"]
    assert "sshd is not installed" in outcome.failures["test_b"]


def test_the_end_names_the_failures_and_counts() -> None:
    outcomes = [
        Outcome("unit", 61, 7, {"a::b": "why"}, [("c", "no macOS"), ("d", "no macOS")]),
        Outcome("ruff", 1, 1),
    ]
    lines = run_sessions.summary(outcomes, 125).splitlines()
    assert lines[-4:] == [
        "skipped 2: no macOS",
        "FAILED unit: a::b",
        "done in 2 min 5 s",
        "8 passed, 1 failed, 2 skipped",
    ]


def test_the_end_shows_the_command_that_failed_in_a_nested_run() -> None:
    failure = ["nox > Command uv pip install x failed with exit code 2:", "error: Failed to fetch"]
    commands = run_sessions.failed_commands(["all is well\n", "\n".join(failure)])
    lines = run_sessions.summary([Outcome("lint", 1, 0, {"lint": "why"})], 1, commands).splitlines()
    assert lines[-5:-2] == [*failure, "FAILED lint: lint"]


def test_the_duration_rounds_up_to_a_whole_minute() -> None:
    assert "done in 9 min 0 s" in run_sessions.summary([], 539.7).splitlines()


def test_a_name_that_is_no_session_is_one_sentence() -> None:
    with pytest.raises(SystemExit, match=r"^uint is no part of the tests; these are: lint, ruff, unit$"):
        run_sessions.chosen(["uint"], {"unit": [], "ruff": ["lint"]})


def test_every_part_that_make_names_exists() -> None:
    known = run_sessions.known_sessions()
    for name in ("test", "check", "lint", "sanity", "unit", "contract", "integration", "survival", "molecule", "long"):
        assert run_sessions.chosen([name], known), name
    assert "macos" not in run_sessions.chosen(["test"], known)
    assert run_sessions.chosen(["macos"], known) == ["macos"]


def test_the_two_targets_of_ci_run_every_part_once() -> None:
    known = run_sessions.known_sessions()
    first, rest = (run_sessions.chosen([name], known) for name in ("test", "rest"))
    parts = ["lint", "sanity", "unit-quick", "unit-slow", "contract", "integration", "survival", "molecule"]
    assert sorted(first + rest) == sorted(run_sessions.chosen(parts, known))
    assert (first[0], first[-2:]) == ("journey", ["collect", "unit-quick"])


@pytest.mark.slow
def test_what_each_session_printed_is_known(logs: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The output is split at nox's separator lines, whose format may change between nox releases."""
    (logs / "noxfile.py").write_text(
        "import nox\n"
        "@nox.session(python=False)\n"
        "def good(session): session.run('echo', 'all is well')\n"
        "@nox.session(python=False)\n"
        "def bad(session): session.run('sh', '-c', 'echo this is wrong; exit 3')\n"
    )
    monkeypatch.setattr(run_sessions, "ROOT", logs)
    report, output = run_sessions.run_nox(["good", "bad"], dict(os.environ))
    assert (report["good"]["result"], report["bad"]["result"]) == ("success", "failed")
    assert "all is well" in output["good"]
    assert "this is wrong" in output["bad"]


RUNNER = """
import os, pathlib, sys, clean_environment, run_sessions
run_sessions.ROOT = pathlib.Path.cwd()
run_sessions.LOGS = run_sessions.ROOT / "logs"
clean_environment.variables = lambda: {k: v for k, v in os.environ.items() if not k.startswith(("NOX_", "PYTEST_"))}
sys.exit(run_sessions.main(sys.argv[1:]))
"""
NOXFILE = """
import sys, nox
@nox.session(python=False)
def tests(session):
    session.run(sys.executable, "-m", "pytest", "-q", "--junitxml=logs/tests.xml", "-ojunit_family=xunit1")
@nox.session(python=False)
def other(session): pass
"""
FLAKY = """
import os
def test_passes_the_second_time():
    first = not os.path.exists("ran")
    open("ran", "w").close()
    assert not first
"""
DETACHING = """
import os, pathlib, subprocess, time, pytest
@pytest.fixture
def fixture():
    yield
    time.sleep(1)
    pathlib.Path("torn-down").touch()
def test_detaches(fixture):
    daemon = "trap '' INT TERM HUP; sleep 120 >/dev/null 2>&1 & echo $!"
    pid = subprocess.check_output(daemon, shell=True, start_new_session=True, text=True)
    pathlib.Path("pids").write_text(f"{os.getpid()} {pid}")
    time.sleep(%d)
"""


def start_runner(folder, tests, *sessions):
    (folder / "noxfile.py").write_text(NOXFILE)
    (folder / "pytest.ini").touch()
    (folder / "test_it.py").write_text(tests)
    return subprocess.Popen(
        [sys.executable, "-c", RUNNER, *sessions],
        cwd=folder,
        env=os.environ | {"PYTHONPATH": str(Path(run_sessions.__file__).parent)},
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )


@pytest.mark.slow
def test_a_flaky_test_fails(tmp_path):
    runner = start_runner(tmp_path, FLAKY, "tests")
    assert runner.communicate()[0].splitlines()[-1] == "0 passed, 1 failed, 0 skipped"
    assert runner.returncode == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("number", "sessions"), [(signal.SIGINT, ["tests", "other"]), (signal.SIGTERM, ["tests"]), (None, ["tests"])]
)
def test_a_run_stops_what_it_started_and_nothing_else(tmp_path, number, sessions):
    with subprocess.Popen(["sleep", "120"]) as unrelated:
        runner = start_runner(tmp_path, DETACHING % (120 if number else 0), *sessions)
        file = tmp_path / "pids"
        pids = eventually(lambda: file.exists() and file.read_text().split(), 120, lambda: "the test started")
        if number:
            os.killpg(runner.pid, number)
        runner.communicate(timeout=90)
        survived = unrelated.poll() is None
        unrelated.kill()
    assert [pid for pid in pids if process_table.start_time(int(pid))] == []
    assert (tmp_path / "torn-down").exists()
    assert survived
    assert runner.returncode == (130 if number else 0)


def test_the_stand_in_for_get_pip_makes_a_pip_that_is_uv(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    pip = clean_environment.PIP.format(python=sys.executable, overrides="o.txt", variables={"UV_INDEX": "it's a \\ "})
    monkeypatch.setattr("sysconfig.get_path", lambda _name: str(tmp_path))
    exec(clean_environment.GET_PIP.format(pip=pip))
    called: list[tuple[str, list[str], dict[str, str]]] = []
    monkeypatch.setattr("os.execve", lambda *arguments: called.append(arguments))
    monkeypatch.setattr("sys.argv", ["pip", "install", "--disable-pip-version-check", "-r", "sanity.txt"])
    exec((tmp_path / "pip/__main__.py").read_text())
    ((program, arguments, env),) = called
    assert program == sys.executable
    assert arguments[1:4] == ["-m", "uv", "pip"]
    assert "sanity.txt" in arguments
    assert env["UV_INDEX"] == "it's a \\ "


def test_a_session_that_starts_does_not_change_a_file_that_another_is_reading(tmp_path, monkeypatch):
    monkeypatch.setattr(clean_environment, "HOME", tmp_path)
    clean_environment.private_home({"UV_INDEX": "first"})
    file = next(tmp_path.rglob("get_pip_*.py"))
    with file.open() as reader:
        clean_environment.private_home({"UV_INDEX": "second"})
        assert "first" in reader.read()
    assert "second" in file.read_text()
    assert file.stat().st_mode & 0o777 == 0o600
