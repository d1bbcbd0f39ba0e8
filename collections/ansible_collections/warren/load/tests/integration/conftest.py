# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the repository's playbooks through ansible-runner, on sandboxes that tests have for themselves."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import ansible_runner
import pytest

from ansible_collections.warren.load.plugins.module_utils.node.processes import isolation
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.tests.support import executions
from ansible_collections.warren.load.tests.support.plays import for_playbook
from ansible_collections.warren.load.tests.support.results_rules import JunitWatch, results_problems
from ansible_collections.warren.load.tests.support.worlds import free_ports

ROOT = Path(__file__).resolve().parents[6]
TIME_LIMIT = 300  # s, for one playbook
SANDBOX_PORTS = 30  # ten a manager


@dataclass
class Run:
    """What one ansible-playbook did."""

    rc: int
    stdout: str
    events: list[dict[str, Any]]
    stats: dict[str, dict[str, int]]
    executions: list[tuple[str, str]]
    """The host and the name of every module that was executed."""

    @property
    def changed(self) -> int:
        return sum(self.stats.get("changed", {}).values())

    @property
    def changed_tasks(self) -> list[str]:
        return [
            event["event_data"]["task"]
            for event in self.events
            if event["event"] == "runner_on_ok" and event["event_data"]["res"].get("changed")
        ]

    @property
    def progress(self) -> list[str]:
        """What was displayed beside the tasks' results: progress lines and banners."""
        return [event["stdout"] for event in self.events if event["event"] == "verbose"]


@dataclass
class Sandbox:
    """A port range and directories of a test's own, and the means to run playbooks on them."""

    folder: Path
    port_base: int
    variables: dict[str, Any] = field(default_factory=dict)
    runs: int = 0

    def __post_init__(self) -> None:
        self.variables |= {
            "warren_load_port_base": self.port_base,
            # What the server does regularly is not what a whole run has to show.
            "warren_load_latency_seconds": 1,
            "warren_load_state_dir": str(self.state),
            "warren_load_results_dir": str(self.results),
        }

    @property
    def state(self) -> Path:
        return self.folder / "state"

    @property
    def results(self) -> Path:
        return self.folder / "results"

    def play(self, playbook: str, *arguments: str, inventory: str = "sandbox", **variables: Any) -> Run:
        """Runs playbooks/PLAYBOOK.yml and waits for its end."""
        self.runs += 1
        private = self.folder / f"runner-{self.runs}"
        private.mkdir(parents=True)
        junit = JunitWatch(playbook, self.results, arguments)
        runner = ansible_runner.run(
            private_data_dir=str(private),
            project_dir=str(ROOT),
            playbook=str(ROOT / "playbooks" / f"{playbook}.yml"),
            inventory=str(ROOT / "inventories" / inventory),
            cmdline=" ".join(arguments) or None,
            extravars=for_playbook(playbook, self.variables | variables),
            envvars={
                "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
                "ANSIBLE_NOCOLOR": "1",
                "ANSIBLE_HOST_PATTERN_MISMATCH": "error",
                "ANSIBLE_CALLBACKS_ENABLED": "warren.load.junit",
                **executions.environment(private / "log"),
            },
            timeout=TIME_LIMIT,
            quiet=True,
        )
        with runner.stdout as stream:
            stdout = stream.read()
        print(f"--- {playbook} {' '.join(arguments)} ({runner.status}, exit code {runner.rc})\n{stdout}")
        junit.check(runner.rc)
        return Run(runner.rc, stdout, list(runner.events), runner.stats or {}, executions.read(private / "log"))

    def play_unattended(
        self,
        playbook: str,
        *arguments: str,
        inventory: Path | str = "sandbox",
        environment: dict[str, str] | None = None,
        **variables: Any,
    ) -> subprocess.CompletedProcess[str]:
        """Runs playbooks/PLAYBOOK.yml with no terminal to ask on; its output is as a person would read it in a log."""
        found = inventory if isinstance(inventory, Path) else ROOT / "inventories" / inventory
        junit = JunitWatch(playbook, self.results, arguments)
        done = subprocess.run(
            [
                f"{Path(sys.executable).parent}/ansible-playbook",
                f"--inventory={found}",
                str(ROOT / "playbooks" / f"{playbook}.yml"),
                f"--extra-vars={json.dumps(for_playbook(playbook, self.variables | variables))}",
                *arguments,
            ],
            cwd=ROOT,
            env={
                **os.environ,
                "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
                "ANSIBLE_NOCOLOR": "1",
                **(environment or {}),
            },
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
            timeout=TIME_LIMIT,
        )
        print(f"--- {playbook} {variables} ({done.returncode})\n{done.stdout}")
        junit.check(done.returncode)
        return done

    def processes(self) -> dict[int, str]:
        """The processes that run out of the state directory, with their command lines."""
        holders = isolation.network_holders(str(self.state / "sandbox")).values()
        return {
            pid: command
            for pid, command in process_table.command_lines().items()
            if pid in holders or (f"{self.state}/" in command and "ansible-playbook" not in command)
        }


@contextlib.contextmanager
def new_sandbox(folder: Path) -> Iterator[Sandbox]:
    """A sandbox that is not up. What a failed test leaves running is killed; all results are looked over."""
    made = Sandbox(folder, free_ports(SANDBOX_PORTS))
    try:
        yield made
    finally:
        for pid in made.processes():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
    problems = {path.parent.name: results_problems(path.parent) for path in made.results.glob("2*/results.json")}
    assert not any(problems.values()), problems


@pytest.fixture
def sandbox(tmp_path: Path) -> Iterator[Sandbox]:
    """A sandbox of the test's own, which is not up."""
    with new_sandbox(tmp_path) as made:
        yield made


@pytest.fixture
def roots_sandbox() -> Iterator[None]:
    """One scorecard at a time with root's default state folder, whose path names the cgroups even in a namespace."""
    with (Path(tempfile.gettempdir()) / "warren-load-tests-roots-sandbox.lock").open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


@pytest.fixture(autouse=True, scope="module")
def tools_on_path() -> Iterator[None]:
    """ansible-runner looks for ansible-playbook on PATH: let it find that of the Python which runs the tests."""
    with pytest.MonkeyPatch.context() as patched:
        patched.setenv("PATH", f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}")
        yield
