# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module continues in the background, and leaves its result in a file."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine import job
from ansible_collections.warren.load.tests.support.plays import eventually

PROGRAM = """
import json, os, pathlib, sys, time
sys.path[:] = json.loads(sys.argv[1])
from {module} import detach
work = pathlib.Path(sys.argv[2])
detach(work, json.loads(sys.argv[3]))
"""


@pytest.fixture
def start(tmp_path):
    """Starts a job that then runs ``code``, and returns the starting process."""
    (tmp_path / "home").mkdir()

    def start(code, home=tmp_path / "home", **options):
        options = {"lease": "ours", "takes_lease_back": False, "seconds": 60} | options
        program = PROGRAM.format(module=job.__name__) + code
        command = [sys.executable, "-c", program, json.dumps(sys.path), tmp_path, json.dumps(options)]
        return subprocess.run(command, env=os.environ | {"HOME": str(home)}, capture_output=True, check=False)

    return start


def results_file(started):
    return Path(json.loads(started.stdout)["results_file"])


def result(started):
    return json.loads(eventually(results_file(started).read_text, 60, lambda: "a result"))


def test_the_start_returns_while_the_job_runs(start, tmp_path):
    (tmp_path / "status.json").write_text("of the previous phase")
    started = start("while not (work / 'go').exists(): time.sleep(0.01)\nprint('noise\\n{\"created\": 2}\\nnoise')")
    assert (started.returncode, results_file(started).read_text()) == (0, "")
    assert (tmp_path / "lease").read_text() == "ours"
    assert not (tmp_path / "status.json").exists()
    (tmp_path / "go").touch()
    assert result(started) == {"created": 2}
    assert results_file(started).stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize(
    ("code", "failure"),
    [
        ("raise MemoryError('no more')", {job.CRASHED: "MemoryError: no more"}),
        ("os.kill(os.getpid(), 9)", {job.CRASHED: ""}),
        pytest.param("os.system('sleep 600')", {job.TIMED_OUT: True}, marks=pytest.mark.slow),
    ],
)
def test_a_job_without_a_result_says_why(start, code, failure):
    assert result(start(code, seconds=1 if job.TIMED_OUT in failure else 60)) == failure


def test_a_job_needs_no_home(start, tmp_path):
    with_home, without = start("print('{}')"), start("print('{}')", home=os.devnull)
    assert (results_file(with_home).parent, result(with_home)) == (tmp_path / "home/.ansible_async", {})
    assert (results_file(without).parent, result(without)) == (tmp_path, {})


def test_a_revoked_lease_keeps_out_a_job_unless_it_takes_the_lease_back(start, tmp_path):
    (tmp_path / "lease").symlink_to(tmp_path / "lease.taken/nowhere")
    assert b"FileNotFoundError" in start("print('{}')").stderr
    assert result(start("print('{}')", takes_lease_back=True)) == {}
