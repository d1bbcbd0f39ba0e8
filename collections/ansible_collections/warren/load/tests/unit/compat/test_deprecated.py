# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deprecated options and names work as they did, and say what to use instead."""

from __future__ import annotations

import base64
import gzip
import json
import os
import subprocess
import sys
import zlib
from contextlib import nullcontext
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common import arg_spec
from ansible.module_utils.testing import patch_module_args

from ansible_collections.warren.load.plugins.module_utils.api import http2, lean_client
from ansible_collections.warren.load.plugins.module_utils.engine import arrivals, samples
from ansible_collections.warren.load.plugins.module_utils.masking import Secrets
from ansible_collections.warren.load.plugins.module_utils.phases import runner
from ansible_collections.warren.load.plugins.modules import latency, simulator_archive, throughput
from ansible_collections.warren.load.plugins.plugin_utils.actions import fetching
from ansible_collections.warren.load.plugins.plugin_utils.report import junit
from ansible_collections.warren.load.tests.unit.plugins.action.conftest import Host
from ansible_collections.warren.load.tests.unit.plugins.module_utils.phases.conftest import RUN_ID, DoubleCluster

from .interface import ROOT

CONTENT = base64.b64encode(zlib.compress(b"program")).decode()


@pytest.fixture
def run(capsys, monkeypatch):
    """Runs a module in this process; returns its result, with its warnings in ``notices``."""

    def run(module, **options):
        notices = []
        monkeypatch.setattr(AnsibleModule, "warn", lambda _self, warning, **_how: notices.append(warning))
        for owner in (AnsibleModule, arg_spec):
            monkeypatch.setattr(owner, "deprecate", lambda *_args, **_how: pytest.fail("This announces a removal."))
        with patch_module_args(options), pytest.raises(SystemExit):
            module.main()
        return {**json.loads(capsys.readouterr().out), "notices": notices}

    return run


@pytest.fixture
def phase(run, tmp_path, monkeypatch):
    async def connect(_params):
        return DoubleCluster()

    monkeypatch.setattr(runner, "connect", connect)
    monkeypatch.setattr(runner, "renewing", lambda *_cluster: nullcontext())
    managers = [{"name": "manager-1", "api_address": "127.0.0.1:1"}]
    given = {"run_id": RUN_ID, "work_dir": str(tmp_path / "run"), "managers": managers, "clock_factor": 100}
    return lambda module, **options: run(module, **given, **options)


@pytest.mark.parametrize(("kind", "notices"), [("uniform", 1), ("constant", 0)])
def test_uniform_arrivals_are_constant_ones(phase, tmp_path, kind, notices):
    result = phase(latency, arrivals=kind, calls=4, rate=100)
    assert [notice for notice in result["notices"] if "Use constant" in notice] == result["notices"]
    assert (len(result["notices"]), result["measurements"]["arrivals"]) == (notices, "constant")
    rows = gzip.decompress((tmp_path / "run/latency-samples.csv.gz").read_bytes()).decode().splitlines()[1:]
    assert [float(row.split(",")[1]) for row in rows] == pytest.approx(arrivals.schedule(kind, 100, 4, 0))


def test_planned_calls_are_sent_and_do_not_count_as_a_whole_window(phase, tmp_path):
    result = phase(throughput, planned_calls=37, calls=20, calls_each=2)
    planned = result["measurements"]["planned"]
    assert (planned["calls"], planned["ok"], planned["window"]["enough"]) == (37, 37, False)
    assert ["planned_calls" in notice for notice in result["notices"]] == [True]
    header = gzip.decompress((tmp_path / "run/throughput-samples.csv.gz").read_bytes()).decode().splitlines()[0]
    assert header.startswith("part,origin_unix_s,intended_s,sent_s,done_s,error,method")
    assert "planned_calls" in phase(throughput, planned_calls=0)["msg"]


def test_the_simulator_goes_into_a_users_folder_with_the_given_mode(run, tmp_path):
    (tmp_path / "thesis.txt").write_text("mine")
    dest = tmp_path / "simulator.pyz"
    for mode, changed, permissions in (
        (None, True, 0o644),
        ("0750", True, 0o750),
        ("0750", False, 0o750),
        (None, False, 0o750),
    ):
        result = run(simulator_archive, dest=str(dest), content=CONTENT, **({"mode": mode} if mode else {}))
        assert (result["changed"], dest.stat().st_mode & 0o777) == (changed, permissions)
        assert ["'mode'" in notice for notice in result["notices"]] == ([True] if mode else [])
    assert (dest.read_bytes(), sorted(os.listdir(tmp_path))) == (b"program", ["simulator.pyz", "thesis.txt"])
    refused = run(simulator_archive, dest=str(dest), content=CONTENT, own_folder=True)
    assert "contains files that warren.load did not create" in refused["msg"]


@pytest.mark.slow
def test_the_callback_has_its_former_name(tmp_path):
    tasks = [{"name": "Hidden task", "ansible.builtin.debug": {"msg": "said"}}]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), tmp_path / "play.yml"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_STDOUT_CALLBACK": "quiet"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, "said" in done.stdout, "Hidden task" in done.stdout) == (0, True, False), done.stderr
    assert "stdout_callback = warren.load.quiet" in " ".join(done.stderr.split())
    assert "removed" not in done.stderr


def test_deprecated_functions_do_what_they_did(tmp_path):
    assert samples.write(tmp_path / "a.csv.gz", ["x", "y"], [[0.5, "a,b"]]) is None
    assert gzip.decompress((tmp_path / "a.csv.gz").read_bytes()) == b'x,y\n0.500000,"a,b"\n'
    assert os.listdir(tmp_path) == ["a.csv.gz"]
    assert "could not be written" in samples.write(tmp_path / "missing/a.csv.gz", ["x"], [])

    host = junit.Case(junit.HOSTS, "worker-1", "error", 1.5, "unreachable", "no route", "details")
    assert junit.foreign_cases(junit.build([junit.Case(junit.PHASES, "create"), host], name="run")) == [host]

    digest = "ab" * 32
    assert (Secrets().out_of(digest, "sha256"), Secrets().out_of(digest)) == (digest, "(removed)")
    assert lean_client.GOAWAY == http2.GOAWAY  # type: ignore[attr-defined]


def test_fetch_takes_task_vars_by_position(tmp_path):
    def shell(command, **_how):
        done = subprocess.run(["/bin/sh", "-c", command], capture_output=True, text=True, check=False)
        return {"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr}

    (tmp_path / "there").write_text("fetched")
    action = Mock(_connection=Host(), _low_level_execute_command=shell)
    fetching.fetch(action, str(tmp_path / "there"), tmp_path / "here", {})  # type: ignore[arg-type]
    assert (tmp_path / "here").read_text() == "fetched"
