# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A load test and a sample of the other tests, in the stand-in for macOS. `make test ONLY=macos` runs more there."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.macos import stand_in

from .conftest import ROOT, Sandbox
from .test_lima_hosts import TWO, VMS, Lima

TESTS = Path(__file__).parents[1]
# Together these use each test helper that starts or finds processes.
MUST_PASS = (
    TESTS / "contract/test_life.py::test_signals_end_a_manager_with_0_and_its_data_cannot_be_used_again",
    TESTS / "survival/test_controller.py::test_struck_with_a_sandbox_of_its_own[bring-up of the workers-SIGKILL]",
    TESTS / "unit/plugins/module_utils/node/system/test_process_table.py",
    ROOT / "scripts/test_makefile.py",
    ROOT / "scripts/test_run_sessions.py::test_a_run_stops_what_it_started_and_nothing_else[None-sessions2]",
)
MUST_SKIP = (TESTS / "contract/test_strangers.py", TESTS / "survival/test_disk.py")


@pytest.fixture
def hidden(tmp_path: Path) -> list[str]:
    """The prefix that runs a command in the stand-in."""
    if reason := stand_in.missing():
        pytest.skip(reason)
    return stand_in.prepare(tmp_path / "macos")


def run_python(hidden: list[str], code: str) -> str:
    prelude = f"import os, signal, subprocess, sys, time\nsys.path.insert(0, {str(ROOT / 'collections')!r})\n"
    code = prelude + code.replace("from plugins.", "from ansible_collections.warren.load.plugins.")
    done = subprocess.run([*hidden, sys.executable, "-c", code], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.strip()


ZOMBIE = """
from plugins.module_utils.node.processes import supervision
from plugins.module_utils.node.system import process_table
from plugins.plugin_utils.hosts.limactl import Limactl
zombie = subprocess.Popen(["true"], start_new_session=True)
while process_table.start_time(zombie.pid):
    time.sleep(0.01)
try:
    os.killpg(zombie.pid, 0)
except PermissionError:
    print("refused")
"""


@pytest.mark.parametrize(
    "call",
    [
        "supervision.signal_process(zombie.pid, signal.SIGKILL, group=True)",
        "Limactl._kill(zombie)",
    ],
)
def test_a_group_of_zombies_counts_as_ended(hidden: list[str], call: str) -> None:
    assert run_python(hidden, ZOMBIE + call) == "refused"


def test_free_memory_is_what_macos_reports(hidden: list[str]) -> None:
    code = "from plugins.plugin_utils.hosts.lima_checks import this_machine; print(this_machine('/').memory)"
    assert run_python(hidden, code) == str(12 << 30)


def test_setting_the_clock_does_not_change_a_start_time(tmp_path: Path, hidden: list[str]) -> None:
    code = "from plugins.module_utils.node.system.process_table import start_time\n"
    code += f"print(start_time({os.getpid()}).strip())"
    (tmp_path / "stat").write_text("cpu 0\nbtime 1000000000\n", encoding="utf-8")
    stepped = ["unshare", "--mount", "sh", "-ec", 'mount -n --bind "$0" /proc/stat; exec "$@"', str(tmp_path / "stat")]
    assert run_python([*stepped, *hidden], code) == run_python(hidden, code)


DOWNLOAD = """
import functools, http.server, threading
from ansible_collections.warren.load.tests.support.loopback_http import LoopbackServer
handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory={folder!r})
server = LoopbackServer(handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
arguments = f"source=http://localhost:{{server.server_port}}/warren sha256={digest} dest={folder}/downloads"
arguments += " call=_program_source"
sys.exit(subprocess.call(["ansible", "localhost", "-m", "warren.load._call", "-a", arguments], cwd={root!r}))
"""


def test_a_download_does_not_kill_ansibles_worker(tmp_path: Path, hidden: list[str]) -> None:
    program = b"#!/bin/sh\n"
    (tmp_path / "warren").write_bytes(program)
    run_python(
        hidden, DOWNLOAD.format(folder=str(tmp_path), digest=hashlib.sha256(program).hexdigest(), root=str(ROOT))
    )
    assert [path.read_bytes() for path in tmp_path.glob("downloads/*/warren")] == [program]


@pytest.mark.long
def test_a_sample_of_the_tests_passes_or_skips(tmp_path: Path, hidden: list[str]) -> None:
    junit = tmp_path / "junit.xml"
    options = ["-q", "--tb=short", "-m=not long", "-pno:cacheprovider", f"--junitxml={junit}", "-ojunit_family=xunit1"]
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("PYTEST_", "WARREN_"))}
    command = [*hidden, sys.executable, "-m", "pytest", *options, *MUST_PASS, *MUST_SKIP]
    assert subprocess.run(command, cwd=ROOT, env=environment, check=False).returncode == 0
    passed = {ROOT / case.get("file") for case in ET.parse(junit).iter("testcase") if case.find("skipped") is None}
    assert passed == {Path(str(test).partition("::")[0]) for test in MUST_PASS}


@pytest.mark.long
def test_a_load_test_without_proc_and_ip(sandbox: Sandbox, hidden: list[str]) -> None:
    """From nothing to a verdict, with nothing left; what is not known is said."""
    few = {
        "services": 4,
        "replicas": 2,
        "warren_load_latency_calls": 60,
        "warren_load_clock_factor": 10,
        "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
    }
    program = f"{Path(sys.executable).parent}/ansible-playbook"
    done = subprocess.run(
        [*hidden, program, "playbooks/load-small.yml", "-e", json.dumps(sandbox.variables | few)],
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    print(done.stdout)
    assert done.returncode == 0
    assert "Traceback" not in done.stdout
    report = " ".join((sandbox.results / "latest/report.txt").read_text(encoding="utf-8").split())
    assert "has no /proc: its processes were sampled with ps" in report
    results = json.loads((sandbox.results / "latest/results.json").read_text(encoding="utf-8"))
    assert results["measurements"]["resources"]["manager_rss_max"]["value"] > 1
    assert results["measurements"]["cleanup"]["containers_left"] == 0
    assert sandbox.processes() == {}


@pytest.mark.long
def test_vms_are_created_and_removed_without_proc_and_ip(tmp_path: Path, hidden: list[str]) -> None:
    path = next(word for word in hidden if word.startswith("PATH="))
    lima = Lima(tmp_path, [*hidden, "env", f"{path}{os.pathsep}{tmp_path / 'bin'}"])  # with the stub of limactl
    assert (lima.play("hosts-up", *TWO).returncode, lima.there()) == (0, VMS)
    assert (lima.play("hosts-down", "-econfirm=yes").returncode, lima.there()) == (0, [])
